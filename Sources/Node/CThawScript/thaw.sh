#!/bin/sh
# Waits until the freezer closes its pipe, and then replays the journal in $0. Each line of that has
# a value and its file, or CONT and a process.
read -r _
while read -r value target; do
    if [ "$value" = CONT ]; then kill -CONT "$target"; else echo "$value" > "$target"; fi
done < "$0"

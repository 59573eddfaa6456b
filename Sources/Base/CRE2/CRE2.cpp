#include "CRE2.h"

#include <re2/re2.h>

struct keelson_re2 {
    RE2 regex;
    keelson_re2(re2::StringPiece pattern, const RE2::Options &options) : regex(pattern, options) {}
};

keelson_re2 *keelson_re2_compile(const char *pattern, size_t length) {
    RE2::Options options;
    options.set_log_errors(false);
    return new keelson_re2(re2::StringPiece(pattern, length), options);
}

keelson_re2 *keelson_re2_compile_bytes(const char *pattern, size_t length) {
    RE2::Options options(RE2::Latin1);
    options.set_log_errors(false);
    options.set_max_mem(1 << 20);
    return new keelson_re2(re2::StringPiece(pattern, length), options);
}

void keelson_re2_free(keelson_re2 *regex) { delete regex; }

const char *keelson_re2_error(const keelson_re2 *regex) {
    return regex->regex.ok() ? nullptr : regex->regex.error().c_str();
}

int keelson_re2_size(const keelson_re2 *regex) { return regex->regex.ProgramSize(); }

bool keelson_re2_matches(const keelson_re2 *regex, const char *text, size_t length) {
    return regex->regex.Match(
        re2::StringPiece(text, length), 0, length, RE2::UNANCHORED, nullptr, 0);
}

bool keelson_re2_find(
    const keelson_re2 *regex, const char *text, size_t length, size_t from, size_t *start,
    size_t *end) {
    re2::StringPiece match;
    if (!regex->regex.Match(
            re2::StringPiece(text, length), from, length, RE2::UNANCHORED, &match, 1)) {
        return false;
    }
    *start = match.data() - text;
    *end = *start + match.size();
    return true;
}

bool keelson_re2_groups(
    const keelson_re2 *regex, const unsigned char *text, size_t length, size_t *offsets, int count) {
    re2::StringPiece whole(reinterpret_cast<const char *>(text), length), groups[10];
    if (count > 10 || !regex->regex.Match(whole, 0, length, RE2::UNANCHORED, groups, count)) {
        return false;
    }
    for (int index = 0; index < count; index += 1) {
        offsets[2 * index] = groups[index].empty() ? 0 : groups[index].data() - whole.data();
        offsets[2 * index + 1] = offsets[2 * index] + groups[index].size();
    }
    return true;
}

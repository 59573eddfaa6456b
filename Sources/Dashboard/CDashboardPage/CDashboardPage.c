// The page's files. The compiler tracks what #embed reads, so an edit rebuilds this file alone.
#include "CDashboardPage.h"

#include <string.h>

#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char index_html[] = {
#embed "Page/index.html"
};
static const unsigned char style_css[] = {
#embed "Page/style.css"
};
static const unsigned char icon_svg[] = {
#embed "Page/icon.svg"
};
static const unsigned char main_js[] = {
#embed "Page/main.js"
};
static const unsigned char api_js[] = {
#embed "Page/api.js"
};
static const unsigned char dom_js[] = {
#embed "Page/dom.js"
};
static const unsigned char parts_js[] = {
#embed "Page/parts.js"
};
static const unsigned char live_js[] = {
#embed "Page/live.js"
};
static const unsigned char format_js[] = {
#embed "Page/format.js"
};
static const unsigned char yaml_js[] = {
#embed "Page/yaml.js"
};
static const unsigned char hosts_js[] = {
#embed "Page/hosts.js"
};
static const unsigned char node_js[] = {
#embed "Page/node.js"
};
static const unsigned char actions_js[] = {
#embed "Page/actions.js"
};
static const unsigned char overview_js[] = {
#embed "Page/overview.js"
};
static const unsigned char health_js[] = {
#embed "Page/health.js"
};
static const unsigned char workloads_js[] = {
#embed "Page/workloads.js"
};
static const unsigned char objects_js[] = {
#embed "Page/objects.js"
};
static const unsigned char object_js[] = {
#embed "Page/object.js"
};
static const unsigned char models_js[] = {
#embed "Page/models.js"
};
static const unsigned char rollout_js[] = {
#embed "Page/rollout.js"
};
static const unsigned char summary_js[] = {
#embed "Page/summary.js"
};
static const unsigned char sync_js[] = {
#embed "Page/sync.js"
};
static const unsigned char traffic_js[] = {
#embed "Page/traffic.js"
};
static const unsigned char problem_js[] = {
#embed "Page/problem.js"
};
static const unsigned char plot_js[] = {
#embed "Page/plot.js"
};
static const unsigned char request_js[] = {
#embed "Page/request.js"
};
static const unsigned char history_js[] = {
#embed "Page/history.js"
};
static const unsigned char compare_js[] = {
#embed "Page/compare.js"
};

#define ENTRY(name, extension) {#name "." #extension, name##_##extension, sizeof name##_##extension}

static const struct {
    const char *name;
    const unsigned char *bytes;
    size_t count;
} files[] = {
    ENTRY(index, html),
    ENTRY(style, css),
    ENTRY(icon, svg),
    ENTRY(main, js),
    ENTRY(api, js),
    ENTRY(dom, js),
    ENTRY(parts, js),
    ENTRY(live, js),
    ENTRY(format, js),
    ENTRY(yaml, js),
    ENTRY(actions, js),
    ENTRY(overview, js),
    ENTRY(health, js),
    ENTRY(workloads, js),
    ENTRY(objects, js),
    ENTRY(object, js),
    ENTRY(models, js),
    ENTRY(rollout, js),
    ENTRY(summary, js),
    ENTRY(sync, js),
    ENTRY(traffic, js),
    ENTRY(problem, js),
    ENTRY(plot, js),
    ENTRY(request, js),
    ENTRY(history, js),
    ENTRY(compare, js),
    ENTRY(hosts, js),
    ENTRY(node, js),
};

const unsigned char *keelson_page_file(const char *name, size_t *count) {
    for (size_t index = 0; index < sizeof files / sizeof *files; index++) {
        if (strcmp(files[index].name, name) == 0) {
            *count = files[index].count;
            return files[index].bytes;
        }
    }
    return NULL;
}

#include "CYAMLEvents.h"

#include <stdlib.h>
#include <string.h>
#include <yaml.h>

struct tern_yaml_parser {
    yaml_parser_t state;
    yaml_event_t event;
    size_t length;
    unsigned char text[];
};

struct tern_yaml_parser *tern_yaml_open(const char *text, size_t length) {
    struct tern_yaml_parser *parser = calloc(1, sizeof *parser + length);
    if (parser == NULL || !yaml_parser_initialize(&parser->state)) abort();
    parser->length = length;
    memcpy(parser->text, text, length);
    // As Yams does; the detection of an encoding would also skip a byte order mark.
    yaml_parser_set_encoding(&parser->state, YAML_UTF8_ENCODING);
    yaml_parser_set_input_string(&parser->state, parser->text, length);
    return parser;
}

static struct tern_yaml_event failure(const struct tern_yaml_parser *parser) {
    const yaml_parser_t *state = &parser->state;
    const char *problem = state->problem != NULL ? state->problem : "out of memory";
    size_t line = state->problem_mark.line + 1;
    if (state->error == YAML_READER_ERROR) {
        // A forbidden character has only an offset.
        line = 1;
        for (size_t index = 0; index < state->problem_offset && index < parser->length; index++)
            if (parser->text[index] == '\n') line++;
    }
    return (struct tern_yaml_event){
        .kind = TernYAMLError,
        .line = line,
        .text = (const unsigned char *)problem,
        .length = strlen(problem),
    };
}

struct tern_yaml_event tern_yaml_next(struct tern_yaml_parser *parser) {
    yaml_event_t *event = &parser->event;
    do {
        yaml_event_delete(event);
        if (!yaml_parser_parse(&parser->state, event)) return failure(parser);
    } while (event->type == YAML_STREAM_START_EVENT || event->type == YAML_DOCUMENT_START_EVENT);

    struct tern_yaml_event next = {.line = event->start_mark.line + 1, .column = event->start_mark.column + 1};
    switch (event->type) {
    case YAML_SCALAR_EVENT:
        next.kind = TernYAMLScalar;
        next.anchor = event->data.scalar.anchor;
        next.tag = event->data.scalar.tag;
        next.text = event->data.scalar.value;
        next.length = event->data.scalar.length;
        next.is_plain = event->data.scalar.style == YAML_PLAIN_SCALAR_STYLE;
        break;
    case YAML_ALIAS_EVENT:
        next.kind = TernYAMLAlias;
        next.text = event->data.alias.anchor;
        next.length = strlen((const char *)next.text);
        break;
    case YAML_SEQUENCE_START_EVENT:
        next.kind = TernYAMLSequenceStart;
        next.anchor = event->data.sequence_start.anchor;
        next.tag = event->data.sequence_start.tag;
        break;
    case YAML_MAPPING_START_EVENT:
        next.kind = TernYAMLMappingStart;
        next.anchor = event->data.mapping_start.anchor;
        next.tag = event->data.mapping_start.tag;
        break;
    case YAML_SEQUENCE_END_EVENT:
    case YAML_MAPPING_END_EVENT: next.kind = TernYAMLCollectionEnd; break;
    default: next.kind = TernYAMLDocumentEnd;
    }
    return next;
}

void tern_yaml_close(struct tern_yaml_parser *parser) {
    yaml_event_delete(&parser->event);
    yaml_parser_delete(&parser->state);
    free(parser);
}

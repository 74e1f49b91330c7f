package judge

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// sent returns what an applier sent for a live object: its last applied configuration, or the fields that it manages.
func sent(live object, managers ...string) (map[string]any, error) {
	fields := map[string]any{}
	if text := live.annotation("kubectl.kubernetes.io/last-applied-configuration"); text != "" {
		return fields, json.Unmarshal([]byte(text), &fields)
	}

	for _, entry := range live.list("metadata", "managedFields") {
		isApply := entry.text("operation") == "Apply" && entry.text("subresource") == ""
		if isApply && slices.Contains(managers, entry.text("manager")) {
			owned, _ := entry.at("fieldsV1").(map[string]any)
			fields, _ = managed(map[string]any(live), owned).(map[string]any)
		}
	}
	return fields, nil
}

// managed returns the part of a value that a set of managed fields names. A field without children is owned as a whole.
func managed(value any, owned map[string]any) any {
	if len(owned) == 0 {
		return value
	}

	switch value := value.(type) {
	case map[string]any:
		part := map[string]any{}
		for key, child := range value {
			if below, ok := owned["f:"+key].(map[string]any); ok {
				part[key] = managed(child, below)
			}
		}
		return part
	case []any:
		var part []any
		for _, item := range value {
			for selector, below := range owned {
				if below, ok := below.(map[string]any); ok && selects(selector, item) {
					part = append(part, managed(item, below))
				}
			}
		}
		return part
	default:
		return value
	}
}

// selects says whether a list item is the one that "k:{keys}" or "v:value" stands for.
func selects(selector string, item any) bool {
	form, text, _ := strings.Cut(selector, ":")
	var want any
	if json.Unmarshal([]byte(text), &want) != nil {
		return false
	}
	if form == "v" {
		return fmt.Sprint(want) == fmt.Sprint(item)
	}

	keys, _ := want.(map[string]any)
	fields, _ := item.(map[string]any)
	for key, value := range keys {
		if fmt.Sprint(fields[key]) != fmt.Sprint(value) {
			return false
		}
	}
	return len(keys) > 0
}

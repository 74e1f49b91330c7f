package inventory

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// servedKey is the ConfigMap key that lists the components which may have served, by their "app" label.
const servedKey = "servedComponents"

// ServedComponents returns the components that may have served.
// It returns none for the inventory of an earlier operator, which cannot tell.
func ServedComponents(inventory *corev1.ConfigMap) []string {
	return strings.Fields(inventory.Data[servedKey])
}

// AddServedComponents adds components to the ConfigMap data of an inventory. It skips empty names.
func AddServedComponents(data map[string]string, components []string) {
	all := slices.Concat(strings.Fields(data[servedKey]), components)
	all = slices.DeleteFunc(all, func(component string) bool { return component == "" })
	if len(all) == 0 {
		return
	}

	slices.Sort(all)
	data[servedKey] = strings.Join(slices.Compact(all), "\n") + "\n"
}

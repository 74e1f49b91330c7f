package fakeharbor

import "slices"

// immutableExtras are the extras with which Harbor evaluates every selector of an immutability rule.
const immutableExtras = `{"untagged":false}`

// isImmutable reports whether an immutability rule protects an artifact with these tags.
func (h *Harbor) isImmutable(project int64, repository string, tags []string) bool {
	return slices.ContainsFunc(h.sorted("tagrules"), func(rule Object) bool {
		if whole(rule, "project") != project || rule["disabled"] == true {
			return false
		}

		scope, _ := rule["scope_selectors"].(Object)
		return h.selectsAny(entriesOf(scope, "repository"), []string{repository}) &&
			h.selectsAny(entriesOf(rule, "tag_selectors"), tags)
	})
}

// selectsAny reports whether the selectors of an immutability rule choose one of the names. Each name is tried alone.
func (h *Harbor) selectsAny(selectors []Object, names []string) bool {
	if len(selectors) == 0 {
		return false
	}
	if h.olderThan(securityPatch) {
		selectors = selectors[:1]
	}

	if len(names) == 0 {
		return selectsAlone(selectors, nil)
	}
	return slices.ContainsFunc(names, func(name string) bool { return selectsAlone(selectors, []string{name}) })
}

// selectsAlone reports whether one name, or none, passes every exclusion and one of the inclusions, if there are any.
func selectsAlone(selectors []Object, name []string) bool {
	var inclusions []bool
	for _, selector := range selectors {
		passed := passes(selector, name, immutableExtras)
		if !isExclusion(selector) {
			inclusions = append(inclusions, passed)
		} else if !passed {
			return false
		}
	}

	return len(inclusions) == 0 || slices.Contains(inclusions, true)
}

package crosscheck

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxAbsences is for how many missing objects of one object the meant one is looked for.
const maxAbsences = 50

// references reports the objects, keys and ports that an object names and the cluster does not have.
func (c *Cluster) references(n *node) []Problem {
	var out []Problem
	absent := map[object.ID]bool{}
	for _, need := range n.needs {
		if need.Optional || unknown(need.Name) || unknown(need.Namespace) || absent[need.ID] || len(out) > maxProblems {
			continue
		}
		// With this port, AWS's load balancer controller takes the name for an action in an annotation, not for a Service.
		if need.Port.Value == "use-annotation" {
			continue
		}
		found := c.index.Find(need.ID)
		if slices.ContainsFunc(found, func(p references.Provided) bool { return !p.IsPattern() || p.By == nil }) {
			out = slices.Concat(out, missingKeys(need, found), missingPort(need, found))
		} else if absent[need.ID] = true; len(absent) <= maxAbsences {
			out = append(out, c.missingObject(n, need)...)
		}
	}

	return out
}

func (c *Cluster) missingObject(n *node, need references.Need) []Problem {
	a := absence{c, n, need}
	if a.mayBeBeside() {
		return nil
	}

	where := "in the cluster's files"
	if need.Namespace != "" {
		where = fmt.Sprintf("in namespace %q", need.Namespace)
	}

	p := Problem{
		Code:    finding.ReferenceMissing,
		Path:    need.Path,
		Subject: need.String(),
		Missing: need.ID,
		Effect:  string(need.Effect),
		Rule:    fmt.Sprintf("names %s %q, which is not defined %s, so %s", need.Kind, need.Name, where, need.Effect),
	}
	meant, found := c.index.FindClosestMatch(need.ID, a.shownBy)
	p.Gap, p.Unproven = c.input.Gaps.FindPossibleProvider(need.ID, meant.Evidence), !found || !references.IsExactMatch(meant)
	if p.Unproven && a.mayExist() {
		return nil
	}
	if found {
		p.Other, p.Remedy, p.Suggestion = meant.By, meant.Hint(), meant.Suggestion()
	}
	if found && references.ComesWithCluster(need.Kind) {
		p.Unless = "the cluster has it already"
		if _, used := c.needed[meant.ID]; used { // It may be for other needs.
			p.Remedy = fmt.Sprintf("check the name: the files have %q, which is in use", meant.Name)
			p.Suggestion = ""
		}
	}
	if meant.Evidence == references.Hash && c.nodes[meant.By].Group == n.Group {
		p.Gap = nil
	}
	if meant.Evidence == references.OtherNamespace {
		p.Remedy = fmt.Sprintf("check the namespace: there is one in namespace %q", meant.Namespace)
		if need.NamespacePath != nil {
			p.Path, p.Rule = need.NamespacePath, fmt.Sprintf("has no %s %q, so %s", need.Kind, need.Name, need.Effect)
		}
	}

	return []Problem{p}
}

func missingKeys(need references.Need, found []references.Provided) []Problem {
	missing := need.MissingKeys(found)
	out := make([]Problem, min(len(missing), maxProblems))
	for i, key := range missing[:len(out)] {
		out[i] = Problem{
			Code:    finding.ReferenceMissing,
			Path:    key.Path,
			Subject: need.String() + " " + key.Value,
			Other:   found[0].By,
			Key:     key.Value,
			Rule: fmt.Sprintf(
				"names key %q, which %s %q does not have, so %s",
				key.Value,
				need.Kind,
				need.Name,
				need.Effect,
			),
		}
		out[i].Remedy, out[i].Suggestion = choose(key.Value, references.ProvidedKeys(found), "")
	}

	return out
}

func missingPort(need references.Need, found []references.Provided) []Problem {
	if !need.MissingPort(found) {
		return nil
	}

	names, numbers := references.ProvidedPorts(found)
	if isNumber(need.Port.Value) {
		names = numbers
	}

	remedy, suggestion := choose(need.Port.Value, names, "use the number "+quoted(numbers))
	return []Problem{
		{
			Code:    finding.ReferenceMissing,
			Path:    need.Port.Path,
			Subject: need.String() + " " + need.Port.Value,
			Other:   found[0].By,
			Rule: fmt.Sprintf(
				"names port %s, which Service %q does not have, so %s",
				quoted([]string{need.Port.Value}),
				need.Name,
				need.Effect,
			),
			Remedy:     remedy,
			Suggestion: suggestion,
		},
	}
}

// subPaths reports a mount of one file of a ConfigMap or Secret that has no such key. The kubelet
// then mounts an empty folder.
func (c *Cluster) subPaths(n *node) []Problem {
	sources := map[string]references.Need{}
	for _, need := range n.needs {
		at := len(n.pod.Path) + 1
		if len(need.Path) == at+4 && need.Path[at] == "volumes" && !need.Optional && len(need.Keys) == 0 &&
			references.IsConfigMapOrSecret(need.Kind) {
			sources[values.StringAt(n.at(need.Path[:at+2]...), "name")] = need
		}
	}

	var out []Problem
	for _, container := range n.pod.Containers() {
		for _, mount := range n.items(append(container.Path, "volumeMounts")...) {
			need, found := sources[mount.text("name")]
			file := strings.TrimPrefix(mount.text("subPath"), "./")
			if !found || cmp.Or(file, ".") == "." || unknown(file) || len(out) >= maxProblems {
				continue
			}
			need.Keys = []references.Field{{Value: file, Path: mount.at("subPath")}}
			need.Effect = "an empty folder is mounted in place of the file"
			if provided := c.index.Find(need.ID); len(provided) > 0 {
				out = append(out, missingKeys(need, provided)...)
			}
		}
	}

	return out
}

package crosscheck

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxMissingObjects limits how many missing objects are examined for one manifest.
// Each of them takes a search for a similar name.
const maxMissingObjects = 50

// checkReferences reports the objects, keys and ports that an object refers to and the cluster does not have.
func (c *Cluster) checkReferences(obj *node) []Problem {
	var problems []Problem
	missing := map[object.ID]bool{}

	for _, need := range obj.needs {
		if len(problems) > maxProblems {
			break
		}
		if !mustResolve(need) || missing[need.ID] {
			continue
		}

		providers := c.index.Find(need.ID)
		if slices.ContainsFunc(providers, provesExistence) {
			problems = append(problems, checkReferencedKeys(need, providers)...)
			problems = append(problems, checkReferencedPort(need, providers)...)
			continue
		}

		missing[need.ID] = true
		if len(missing) <= maxMissingObjects {
			problems = append(problems, c.explainMissingObject(obj, need)...)
		}
	}

	return problems
}

// mustResolve reports whether a reference requires an object whose name and namespace are known.
func mustResolve(need references.Need) bool {
	if need.Optional || hasPlaceholder(need.Name) || hasPlaceholder(need.Namespace) {
		return false
	}

	// With this port, the AWS Load Balancer Controller reads the name as an action in an annotation, not as a Service.
	return need.Port.Value != "use-annotation"
}

// provesExistence reports whether an index entry settles that the referenced object exists.
// A pattern that comes from a manifest, such as "db-*", does not, because it also matches typos.
func provesExistence(provided references.Provided) bool {
	return !provided.IsPattern() || provided.By == nil
}

// explainMissingObject reports a reference to a missing object, and names the object that was probably meant.
// It reports nothing if there is no sign of a mistake and the object may exist at run time.
func (c *Cluster) explainMissingObject(referrer *node, need references.Need) []Problem {
	reference := unresolvedReference{cluster: c, referrer: referrer, target: need}
	if reference.mayResolveInActualNamespace() {
		return nil
	}

	match, hasMatch := c.index.FindClosestMatch(need.ID, reference.isLikelyMeant)
	isProven := hasMatch && references.IsExactMatch(match)
	if !isProven && reference.mayExist() {
		return nil
	}

	problem := newMissingObjectProblem(need)
	problem.Unproven = !isProven

	// An unrendered release may have the object, but that is no excuse if the referrer's own build generates it.
	isGeneratedAlongside := match.Evidence == references.Hash && c.byManifest[match.By].isAppliedWith(referrer)
	if !isGeneratedAlongside {
		problem.Gap = c.input.Gaps.FindPossibleProvider(need.ID, match.Evidence)
	}

	if hasMatch {
		c.addMatchAdvice(&problem, need, match)
	}
	return []Problem{problem}
}

func newMissingObjectProblem(need references.Need) Problem {
	location := "in the cluster's files"
	if need.Namespace != "" {
		location = fmt.Sprintf("in namespace %q", need.Namespace)
	}

	rule := fmt.Sprintf("names %s %q, which is not defined %s, so %s", need.Kind, need.Name, location, need.Effect)
	return Problem{
		Code:    finding.ReferenceMissing,
		Path:    need.Path,
		Subject: need.String(),
		Missing: need.ID,
		Effect:  string(need.Effect),
		Rule:    rule,
	}
}

// addMatchAdvice makes a problem point to the object that the reference was probably meant for.
func (c *Cluster) addMatchAdvice(problem *Problem, need references.Need, match references.Match) {
	problem.Other = match.By

	mayBePreinstalled := references.ComesWithCluster(need.Kind)
	if mayBePreinstalled {
		problem.Unless = "the cluster has it already"
	}

	switch {
	case match.Evidence == references.OtherNamespace:
		problem.Remedy = fmt.Sprintf("check the namespace: there is one in namespace %q", match.Namespace)
		if need.NamespacePath != nil {
			problem.Path = need.NamespacePath
			problem.Rule = fmt.Sprintf("has no %s %q, so %s", need.Kind, need.Name, need.Effect)
		}
	case mayBePreinstalled && c.isReferenced(match.ID):
		// A class or volume that is in use may serve another purpose, so it is mentioned but not suggested.
		problem.Remedy = fmt.Sprintf("check the name: the files have %q, which is in use", match.Name)
	default:
		problem.Remedy = match.Hint()
		problem.Suggestion = match.Suggestion()
	}
}

// checkReferencedKeys reports the referenced keys that an existing ConfigMap or Secret does not have.
func checkReferencedKeys(need references.Need, providers []references.Provided) []Problem {
	missingKeys := firstN(need.MissingKeys(providers), maxProblems)

	problems := make([]Problem, len(missingKeys))
	for i, key := range missingKeys {
		rule := fmt.Sprintf("names key %q, which %s %q does not have, so %s",
			key.Value, need.Kind, need.Name, need.Effect)
		remedy, suggestion := suggestName(key.Value, references.ProvidedKeys(providers), "")

		problems[i] = Problem{
			Code:       finding.ReferenceMissing,
			Path:       key.Path,
			Subject:    need.String() + " " + key.Value,
			Other:      providers[0].By,
			Key:        key.Value,
			Rule:       rule,
			Remedy:     remedy,
			Suggestion: suggestion,
		}
	}
	return problems
}

// checkReferencedPort reports a referenced port that an existing Service does not have.
func checkReferencedPort(need references.Need, providers []references.Provided) []Problem {
	if !need.IsPortMissing(providers) {
		return nil
	}

	port := need.Port.Value
	names, numbers := references.ProvidedPorts(providers)
	alternatives := names
	if isNumber(port) {
		alternatives = numbers
	}

	rule := fmt.Sprintf("names port %s, which Service %q does not have, so %s",
		quoteNames(port), need.Name, need.Effect)
	remedy, suggestion := suggestName(port, alternatives, "use the number "+quoteNames(numbers...))

	return []Problem{{
		Code:       finding.ReferenceMissing,
		Path:       need.Port.Path,
		Subject:    need.String() + " " + port,
		Other:      providers[0].By,
		Rule:       rule,
		Remedy:     remedy,
		Suggestion: suggestion,
	}}
}

// checkSubPaths reports a volume mount whose subPath is not a key of the mounted ConfigMap or Secret.
// The kubelet then mounts an empty folder in place of the file.
func (c *Cluster) checkSubPaths(workload *node) []Problem {
	sources := configVolumeSources(workload)

	var problems []Problem
	for _, container := range workload.pod.Containers() {
		for _, mount := range workload.itemsAt(joinPath(container.Path, "volumeMounts")...) {
			if len(problems) >= maxProblems {
				return problems
			}
			if source, found := sources[mount.textAt("name")]; found {
				problems = append(problems, c.checkSubPath(mount, source)...)
			}
		}
	}
	return problems
}

func (c *Cluster) checkSubPath(mount listItem, source references.Need) []Problem {
	key := strings.TrimPrefix(mount.textAt("subPath"), "./")
	if key == "" || key == "." || hasPlaceholder(key) {
		return nil
	}

	providers := c.index.Find(source.ID)
	if len(providers) == 0 {
		return nil
	}

	source.Keys = []references.Field{{Value: key, Path: mount.pathTo("subPath")}}
	source.Effect = "an empty folder is mounted in place of the file"
	return checkReferencedKeys(source, providers)
}

// configVolumeSources maps the name of each volume that holds an entire, required ConfigMap or Secret to that object.
func configVolumeSources(workload *node) map[string]references.Need {
	// The path of such a reference looks like <pod template>.spec.volumes[0].secret.secretName.
	specDepth := len(workload.pod.Path) + 1
	volumeDepth := specDepth + 2
	nameDepth := volumeDepth + 2

	sources := map[string]references.Need{}
	for _, need := range workload.needs {
		isVolumeSource := len(need.Path) == nameDepth && need.Path[specDepth] == "volumes"
		mountsAllKeys := references.IsConfigMapOrSecret(need.Kind) && len(need.Keys) == 0
		if isVolumeSource && mountsAllKeys && !need.Optional {
			volume := workload.valueAt(need.Path[:volumeDepth]...)
			sources[values.StringAt(volume, "name")] = need
		}
	}
	return sources
}

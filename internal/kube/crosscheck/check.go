package crosscheck

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxProblems limits the number of problems that are reported for one object.
const maxProblems = 20

// Problem describes a field that is valid by itself but does not fit the other objects of the cluster,
// such as a reference to a Secret that does not exist.
type Problem struct {
	// Object is the manifest that has the field.
	Object *unstructured.Unstructured
	// Code classifies the problem.
	Code finding.Code
	// Path leads to the field, which need not be set.
	Path values.Path

	// Rule is the message that follows the path, such as "never allows evicting a pod, so node drains hang".
	Rule string
	// Remedy says how to fix the problem.
	Remedy string
	// Fixes are alternatives to the Remedy.
	Fixes []finding.Fix
	// Suggestion is the proposed name if the Remedy is a "did you mean" question.
	Suggestion string
	// Unless is a condition in the live cluster under which there is no problem, such as "the cluster has it already".
	Unless string

	// Subject distinguishes the problems of one object, such as "port 80".
	// It contains neither a list index nor the name of the object itself.
	Subject string
	// Other is the object that the field conflicts with or was probably meant to name. It may be nil.
	Other *unstructured.Unstructured
	// Missing identifies the object that does not exist, if that is the problem.
	Missing object.ID
	// Effect is the consequence of the missing object, in the same words as in the Rule.
	Effect string
	// Key is the key that Other does not have, if that is the problem.
	Key string

	// Unproven is true if the manifests do not show that this is a mistake, for example because Other merely has a
	// similar name. Callers should report the problem only if they have further evidence.
	Unproven bool
	// Gap is an unrendered release or unbuilt source that may resolve the problem.
	// It is set only on the problems that are passed to Input.OnHiddenByGap.
	Gap *references.Gap
	// IsUnusedSidePort is true for an auxiliary Service port, such as a metrics port, that has no known user.
	IsUnusedSidePort bool
	// IsPortUsed is true for a Service port that another object routes to or scrapes.
	IsPortUsed bool
}

// RemedyText returns the Remedy and the Fixes on one line.
func (p Problem) RemedyText() string {
	return finding.Fault{Remedy: p.Remedy, Fixes: p.Fixes}.RemedyText()
}

// Needed describes the object whose existence would resolve the problem.
func (p Problem) Needed() string {
	if p.Missing.Name != "" {
		return p.Missing.String()
	}
	return fmt.Sprintf("what %s of %s refers to", p.Path, object.RefOf(p.Object))
}

// Check returns the problems of one of the cluster's manifests, at most one for each code and subject.
// Problems that a gap may resolve are passed to Input.OnHiddenByGap instead.
func (c *Cluster) Check(manifest *unstructured.Unstructured) []Problem {
	obj := c.byManifest[manifest]
	if obj == nil || hasPlaceholder(obj.id.Namespace) {
		return nil
	}

	// Each check ignores the kinds that it does not apply to.
	checks := []func(*node) []Problem{
		c.checkNamespace,
		c.checkReferences,
		c.checkSubPaths,
		checkRunAsNonRoot,
		c.checkExclusiveClaims,
		c.checkLimitRanges,
		c.checkQuotas,
		c.checkQuotaTotals,
		c.checkService,
		c.checkParentRefs,
		c.checkReferenceGrants,
		c.checkMonitor,
		c.checkDisruptionBudget,
		checkScaleTargetKind,
	}

	var problems []Problem
	for _, check := range checks {
		for _, problem := range check(obj) {
			problem.Object = manifest
			if problem.Gap != nil {
				c.notifyHiddenByGap(problem)
				continue
			}

			if len(problems) < maxProblems && !slices.ContainsFunc(problems, problem.isDuplicateOf) {
				problems = append(problems, problem)
			}
		}
	}

	return problems
}

func (c *Cluster) notifyHiddenByGap(problem Problem) {
	if c.input.OnHiddenByGap != nil {
		c.input.OnHiddenByGap(problem)
	}
}

func (p Problem) isDuplicateOf(other Problem) bool {
	return p.Code == other.Code && p.Subject == other.Subject
}

// withGap sets the gap, which may be nil, on each problem that has none yet.
func withGap(problems []Problem, gap *references.Gap) []Problem {
	for i := range problems {
		if problems[i].Gap == nil {
			problems[i].Gap = gap
		}
	}
	return problems
}

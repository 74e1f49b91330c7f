package gitlabcore_test

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The advice that a status can give. At the end of a history the user follows it, and the instance must become Ready.
var (
	adviceResume = regexp.MustCompile(`kubectl rollout resume -n \S+ deployment/([\w-]+)`)
	adviceScale  = regexp.MustCompile(`kubectl scale -n \S+ deployment/([\w-]+)`)
	adviceRerun  = regexp.MustCompile(`kubectl delete job -n \S+ ([\w-]+)`)
	adviceRetain = regexp.MustCompile(`kubectl patch pv (\S+) .*Retain`)
	adviceAccept = regexp.MustCompile(`(operator.gitlab.com/accept-lost-claims)=(\S+)`)
	adviceCreate = regexp.MustCompile(
		`(?:Secret|ConfigMap) ((?:smime|ca)-\d+) (?:does not exist|was deleted|has no key)`,
	)
)

// followAdvice runs the commands that the conditions name.
func (h *history) followAdvice(ctx context.Context) {
	core := h.core(ctx)
	var text strings.Builder
	for _, condition := range core.Status.Conditions {
		text.WriteString(condition.Message + "\n")
	}

	named := func(name string) metav1.ObjectMeta { return objectMeta(h.namespace, name) }
	if match := adviceResume.FindStringSubmatch(text.String()); match != nil {
		h.patch(ctx, &appsv1.Deployment{ObjectMeta: named(match[1])}, "spec: {paused: null}")
	}

	if match := adviceScale.FindStringSubmatch(text.String()); match != nil {
		h.patch(ctx, &appsv1.Deployment{ObjectMeta: named(match[1])}, "spec: {replicas: 1}")
	}

	if match := adviceRerun.FindStringSubmatch(text.String()); match != nil {
		h.remove(ctx, &batchv1.Job{ObjectMeta: named(match[1])})
	}

	for _, match := range adviceCreate.FindAllStringSubmatch(text.String(), -1) {
		h.createMount(ctx, match[1])
	}

	if match := adviceRetain.FindStringSubmatch(text.String()); match != nil {
		h.retained[match[1]] = true
		h.restoreClaim(ctx, match[1])
	}

	if match := adviceAccept.FindStringSubmatch(text.String()); match != nil {
		if claim := h.claim(ctx); claim != nil && h.volumes[claim.Spec.VolumeName] == repositories {
			h.violate("a claim with the data is called lost: %s", claim.Name)
		}
		h.expectsEmptyVolume = true
		h.patch(ctx, core, fmt.Sprintf("metadata: {annotations: {%q: %q}}", match[1], match[2]))
	}
}

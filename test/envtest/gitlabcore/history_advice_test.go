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

// A status that is not Ready must say how to recover. After a simulated history of interference, the user does only
// what the conditions advise. Each pattern finds one kind of advice, and captures the name of its object.
var (
	adviceToResumeDeployment = regexp.MustCompile(`kubectl rollout resume -n \S+ deployment/([\w-]+)`)
	adviceToScaleUp          = regexp.MustCompile(`kubectl scale -n \S+ deployment/([\w-]+)`)
	adviceToDeleteJob        = regexp.MustCompile(`kubectl delete job -n \S+ ([\w-]+)`)
	adviceToRetainVolume     = regexp.MustCompile(`kubectl patch pv (\S+) .*Retain`)
	// This one captures the key and the value of an annotation.
	adviceToAcceptLoss = regexp.MustCompile(`(operator.gitlab.com/accept-lost-claims)=(\S+)`)
	// A history mounts the Secrets smime-N and the ConfigMaps ca-N.
	adviceToCreateMount = regexp.MustCompile(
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

	advice := text.String()
	named := func(name string) metav1.ObjectMeta { return objectMeta(h.namespace, name) }
	if match := adviceToResumeDeployment.FindStringSubmatch(advice); match != nil {
		h.patch(ctx, &appsv1.Deployment{ObjectMeta: named(match[1])}, "spec: {paused: null}")
	}

	if match := adviceToScaleUp.FindStringSubmatch(advice); match != nil {
		h.patch(ctx, &appsv1.Deployment{ObjectMeta: named(match[1])}, "spec: {replicas: 1}")
	}

	if match := adviceToDeleteJob.FindStringSubmatch(advice); match != nil {
		h.remove(ctx, &batchv1.Job{ObjectMeta: named(match[1])})
	}

	for _, match := range adviceToCreateMount.FindAllStringSubmatch(advice, -1) {
		h.createMount(ctx, match[1])
	}

	if match := adviceToRetainVolume.FindStringSubmatch(advice); match != nil {
		volume := match[1]
		h.retained[volume] = true
		h.restoreClaim(ctx, volume)
	}

	if match := adviceToAcceptLoss.FindStringSubmatch(advice); match != nil {
		annotation, value := match[1], match[2]
		if claim := h.claim(ctx); claim != nil && h.volumes[claim.Spec.VolumeName] == repositories {
			h.recordViolation("a claim with the data is called lost: %s", claim.Name)
		}
		h.expectsEmptyVolume = true
		h.patch(ctx, core, fmt.Sprintf("metadata: {annotations: {%q: %q}}", annotation, value))
	}
}

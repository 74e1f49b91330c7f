package kind

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

var errPolicyGone = errors.New("the policy in the status is no longer in Harbor")

// findRecordedPolicy reads the policy that the status records. The marker identifies it; a policy
// without one also needs its project to be the recorded one, since a restored Harbor gives out ids
// again.
func findRecordedPolicy(
	ctx context.Context,
	s *retentionScope,
	connect func(context.Context) outcome.Outcome,
) (string, retentionBody, error) {
	if o := connect(ctx); o.Stops() {
		return "", retentionBody{}, errorOf(o)
	}
	id, stored, err := readRecordedPolicy(ctx, s.Harbor.Client, s.Object)
	if harborclient.Is(err, harborclient.NotFound) {
		err = errPolicyGone
	}
	return id, stored, err
}

func readRecordedPolicy(
	ctx context.Context,
	harbor *harborclient.Client,
	o *v1alpha1.RetentionPolicy,
) (string, retentionBody, error) {
	own := o.Status.Ownership
	id := o.GetRemoteID()
	want := retentionBody{projectName: own.Project, owner: string(o.UID)}
	want.project, _, _ = strings.Cut(id, "/")
	want.Rules, _ = retentionRules(o.Spec.Rules)
	if !isMarker(own.Fingerprint) {
		projectID, project, err := projects{
			harbor: harbor,
		}.Find(
			ctx,
			want.project,
			projectBody{ProjectName: own.Project},
		)
		if err == nil && own.ProjectFingerprint != "" && project.fingerprint() != own.ProjectFingerprint {
			err = harborclient.Missing("/projects/" + projectID)
		}
		if err != nil {
			return "", want, err
		}
		want.project = projectID
	}

	want.Scope.Ref = number(want.project)
	adapter := retentions{harbor: harbor}
	found, stored, err := adapter.Find(ctx, id, want)
	if err == nil && !adapter.Marked(stored, want) &&
		(id == "" || !adapter.Recognizes(cmp.Or(own.Fingerprint, unmarked), stored, want)) {
		err = harborclient.Missing("/retentions")
	}

	stored.project = want.project
	stored.projectName = want.projectName
	return found, stored, err
}

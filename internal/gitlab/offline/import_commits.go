//go:build bridge

package offline

import (
	"cmp"
	"fmt"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// step is one thing that a person does, with the commands or edits that it takes.
type step struct {
	text    string
	details []string
}

// firstCommit suspends the HelmRelease. Flux uninstalls one that is removed before it has seen the suspension.
func (i *Import) firstCommit() []step {
	f := i.flux
	edits := make([]string, 0, 1+len(f.references))
	edits = append(
		edits,
		fmt.Sprintf("%s: set spec.suspend: true on HelmRelease %s", f.document.FileLine(), f.document.GetName()),
	)
	if f.spec.Suspend {
		edits[0] += " (the file has it already)"
	}

	for _, ref := range f.references {
		edit := fmt.Sprintf("give ConfigMap %s the label %s: \"true\"", ref.Name, object.LabelConfigSource)
		if ref.Kind == v2alpha1.ValuesReferenceSecret {
			edit = fmt.Sprintf("give Secret %s the annotation %s: \"true\"", ref.Name, object.AnnotationConfigSource)
		}
		if f.namespace != i.from.Namespace {
			edit += ", and copy it into namespace " + i.from.Namespace
		}
		edits = append(edits, edit)
	}

	return []step{
		{"First commit: suspend the HelmRelease, and keep it in Git.", edits},
		{
			"Wait until Flux has applied that commit. Removing the HelmRelease any earlier uninstalls GitLab:",
			[]string{
				fmt.Sprintf(
					"kubectl -n %s wait --for=jsonpath={.spec.suspend}=true helmrelease/%s --timeout=15m",
					f.namespace,
					f.document.GetName(),
				),
			},
		},
	}
}

// secondCommit replaces the HelmRelease, and removes what Flux leaves of one that was suspended.
func (i *Import) secondCommit() []step {
	f := i.flux
	steps := []step{
		{"Second commit: remove the HelmRelease and add the GitLabCore. Then wait:", []string{i.waitCommand()}},
		i.deleteRecord(cmp.Or(f.spec.StorageNamespace, f.namespace)),
	}
	if source := values.At(f.document.Object, "spec", "chart", "spec", "sourceRef"); source != nil {
		steps = append(
			steps,
			step{
				"Delete the HelmChart that Flux made for it:",
				[]string{fmt.Sprintf("kubectl -n %s delete helmchart %s-%s",
					cmp.Or(values.StringAt(source, "namespace"), f.namespace), f.namespace, f.document.GetName())},
			},
		)
	}
	return steps
}

func (i *Import) waitCommand() string {
	return fmt.Sprintf(
		"kubectl -n %s wait --for=condition=Ready gitlabcore/%s --timeout=10m",
		i.from.Namespace,
		i.from.Name,
	)
}

func (i *Import) deleteRecord(namespace string) step {
	return step{
		"Delete Helm's record of the release:",
		[]string{"kubectl -n " + namespace + " delete secret -l owner=helm,name=" + i.from.Name},
	}
}

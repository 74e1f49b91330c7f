package kind

import (
	"context"
	"net/url"
	"strconv"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// labelBody is a label as Harbor has it.
type labelBody struct {
	ID          int64  `json:"id,omitempty"`
	Name        string `json:"name"`
	Description string `json:"description"`
	Color       string `json:"color"`
	Scope       string `json:"scope"`
	ProjectID   int64  `json:"project_id"`
}

type labels struct{ collection[labelBody] }

func label() lifecycle.Registrable {
	return lifecycle.Kind[*v1alpha1.Label, labelBody]{
		Name: "Label",
		New:  func() *v1alpha1.Label { return &v1alpha1.Label{} },
		List: func() client.ObjectList { return &v1alpha1.LabelList{} },
		Adapter: func(c *harborclient.Client) lifecycle.Adapter[*v1alpha1.Label, labelBody] {
			return labels{collection[labelBody]{
				harbor: c,
				path:   func(labelBody) string { return "/labels" },
				query: func(want labelBody) url.Values {
					query := harborclient.Exactly("name", want.Name)
					query.Set("scope", want.Scope)
					if want.ProjectID > 0 {
						query.Set("project_id", strconv.FormatInt(want.ProjectID, 10))
					}
					return query
				},
				// Harbor keeps the labels of a project that is gone; one of that name that is made again has labels of its own.
				is: func(entry, want labelBody) bool { return entry.Name == want.Name && entry.ProjectID == want.ProjectID },
				id: func(entry labelBody) string { return strconv.FormatInt(entry.ID, 10) },
			}}
		},
		Identity: func(o *v1alpha1.Label) string {
			if o.Spec.ProjectRef == nil {
				return o.Name
			}
			return o.Spec.ProjectRef.Name + "/" + o.Name
		},
		Administrative: func(o *v1alpha1.Label) bool { return o.Spec.ProjectRef == nil },
		Project: func(o *v1alpha1.Label) string {
			if o.Spec.ProjectRef == nil {
				return ""
			}
			return o.Spec.ProjectRef.Name
		},
	}
}

// Desired returns the label that the resource asks for.
func (labels) Desired(ctx context.Context, refs *lifecycle.References, o *v1alpha1.Label) (labelBody, outcome.Outcome) {
	want := labelBody{Name: o.Name, Description: o.Spec.Description, Color: o.Spec.Color, Scope: o.Spec.Scope}
	if o.Spec.ProjectRef == nil {
		return want, outcome.Continue{}
	}
	id, wait := refs.Remote(ctx, "spec.projectRef", *o.Spec.ProjectRef, &v1alpha1.Project{}, lifecycle.OwnNamespace)
	want.ProjectID = number(id)
	return want, wait
}

// Delete deletes the label. A robot account may not see that of a project that is gone.
func (l labels) Delete(ctx context.Context, id, name string) error {
	project, own, isPart := strings.Cut(name, "/")
	if !isPart {
		own = name
	}
	err := l.remove(ctx, id, func(live labelBody) bool { return live.Name == own })
	if isPart && harborclient.Is(err, harborclient.Forbidden) && (projects{harbor: l.harbor}).gone(ctx, project) {
		return nil
	}
	return err
}

// Same compares what the resource says.
func (labels) Same(live, want labelBody) bool {
	return live.Name == want.Name && live.Description == want.Description && live.Color == want.Color
}

func number(id string) int64 {
	n, err := strconv.ParseInt(id, 10, 64)
	if err != nil {
		return 0
	}
	return n
}

//go:build bridge

package cli

import (
	"context"
	"fmt"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/chart"
	schemas "github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
)

const (
	envServiceAccount     = "GITLAB_MANAGER_SERVICE_ACCOUNT" // The manager reads it as well.
	defaultServiceAccount = "gitlab-manager"                 // that of the manager
)

// gitlabChecker checks the GitLab kinds with the reviewer of the webhook, over files.
type gitlabChecker struct {
	definitions *definition.Set
	schemas     *schemas.Checker
	// reviewer opens the charts, which takes a while, when the first resource needs them.
	reviewer func() (*admit.Reviewer, error)
}

// gitlabKinds returns the group of the GitLab kinds for the resources of a cluster.
func gitlabKinds(c *command, charts catalogue) (func(store) kindGroups, error) {
	files, err := crd.Files()
	if err != nil {
		return nil, fmt.Errorf("read the resource definitions: %w", err)
	}
	definitions, err := definition.New(files...)
	if err != nil {
		return nil, fmt.Errorf("read the resource definitions: %w", err)
	}
	opened := sync.OnceValues(func() (*chart.Catalogue, error) {
		catalogue, err := charts()
		if err == nil && len(catalogue.Names()) == 0 && c.charts == "" {
			c.logf("warning: no charts found; name a directory with --charts or %s", envCharts)
		}
		return catalogue, err
	})
	tools := chartcheck.Tools{Schemas: schemas.NewChecker(), Renderer: newRenderer()}
	return func(s store) kindGroups {
		k := &gitlabChecker{definitions: definitions, schemas: tools.Schemas}
		k.reviewer = sync.OnceValues(func() (*admit.Reviewer, error) {
			catalogue, err := opened()
			if err != nil {
				return nil, err
			}
			capabilities, assumed := c.served()
			return &admit.Reviewer{
				Definitions: definitions,
				Tools:       tools,
				Facts:       &fileFacts{catalogue: catalogue, store: s, served: plan.Capabilities{Capabilities: capabilities, Assumed: assumed}},
				Settings:    derive.Settings{ManagerServiceAccount: c.env(envServiceAccount, defaultServiceAccount)},
			}, nil
		})
		return kindGroups{k.group()}
	}, nil
}

func (k *gitlabChecker) group() kindGroup {
	return kindGroup{kinds: k.definitions.Kinds(), review: k.review, planSecrets: planGitLabSecrets, upgrade: k.upgrade, schema: k.schema}
}

func (k *gitlabChecker) review(ctx context.Context, u *unstructured.Unstructured, req request) (*reviewed, error) {
	if req.fieldsOnly {
		return &reviewed{faults: append(k.definitions.Check(ctx, u, nil), k.definitions.Unknown(u)...)}, nil
	}
	hasChart := u.GetKind() != v2alpha1.KindGitLabSecrets
	reviewer := &admit.Reviewer{Definitions: k.definitions}
	if hasChart {
		var err error
		if reviewer, err = k.reviewer(); err != nil {
			return nil, err
		}
	}
	if known, ok := reviewer.Facts.(*fileFacts); ok && req.policies != nil {
		with := *reviewer
		with.Facts, reviewer = withPolicies{known, req.policies}, &with
	}
	review, err := reviewer.Review(ctx, admit.Request{New: u, Strict: true, NoRender: req.noRender})
	if err != nil {
		return nil, fmt.Errorf("internal error: %w", err)
	}
	out := &reviewed{faults: review.Verdict.Faults, hasChart: hasChart, effective: review.Plan.Effective}
	if opened := review.Plan.Chart; opened != nil {
		out.chart = opened.Ref.Name + " " + opened.Ref.Version
		if req.defaults {
			if out.defaults, err = k.schemas.Defaults(opened); err != nil {
				return nil, fmt.Errorf("read the defaults of chart %s: %w", out.chart, err)
			}
		}
	}
	if review.Plan.Rendered != nil {
		out.addRelease(*review.Plan.Rendered)
	}
	return out, nil
}

package plan

import (
	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ChartInput returns the plan as the rules of GitLab's chart read it. The caller adds the surroundings and the previous
// release, if its stage needs them.
func (p *Plan) ChartInput() gitlabchart.Input {
	return gitlabchart.Input{
		Current:   p.Revision(),
		Installer: p.installer(),
		Files:     p.files,
		Previous:  gitlabchart.Previous{Version: p.Resource.running().Version},
	}
}

// Revision returns the chart, the values and the objects. It is zero for a nil or empty plan.
func (p *Plan) Revision() gitlabchart.Revision {
	if p == nil || p.Resource == nil {
		return gitlabchart.Revision{}
	}

	release := p.settings
	if release == nil {
		release = new(settings.New(p.Effective, nil))
	}

	return gitlabchart.Revision{
		Step:       p.stepOf(Hop{Version: p.Target, Chart: p.Chart}),
		Key:        p.Release,
		Chart:      p.Chart,
		Effective:  p.Effective,
		Settings:   *release,
		Rendered:   p.Rendered,
		Unknown:    p.unknownSources(),
		Incomplete: p.Incomplete(),
		Doubt:      p.provisional(),
		Hidden:     p.hidesValues(),
	}
}

// unknownSources describes the values that were not read as one file, which spec.chart.values wins over.
func (p *Plan) unknownSources() values.UnknownSources {
	if !p.Incomplete() {
		return nil
	}

	inline := values.NewBuilder(values.FreeForm)
	for _, leaf := range p.Effective.Leaves() {
		if leaf.Origin.Kind == values.FreeForm {
			inline.Set(leaf.Origin.Field, leaf.Value, leaf.Path...)
		}
	}

	return values.UnknownSources{{Name: p.Resource.missing(), Overrides: []values.Layer{inline.Layer()}}}
}

func (in Inputs) stepOf(hop Hop) gitlabchart.Step {
	core, isCore := in.Resource.(gitlabCore)
	if !isCore || hop.Chart == nil {
		return gitlabchart.Step{Version: hop.Version, Unavailable: true}
	}
	return gitlabchart.Step{
		Version:    hop.Version,
		AppVersion: hop.Chart.AppVersion,
		Resumed:    resumesHop(&core.Status, hop),
	}
}

func (in Inputs) installer() gitlabchart.Installer {
	out := gitlabchart.Installer{
		Operator:       true,
		Audience:       in.Audience,
		Kind:           v2alpha1.KindGitLabCore,
		Annotations:    in.Resource.Object().GetAnnotations(),
		FollowsPatches: in.Resource.version().Type != v2alpha1.VersionStatic,
		Fields: gitlabchart.Fields{
			Spec:       "spec",
			Chart:      "spec.version",
			Version:    in.versionField(),
			Images:     "spec.chart",
			Hostname:   "spec.hostname",
			Networking: "spec.networking",
			Values:     "spec.chart.values",
			Gateway:    "spec.networking.gateway",
			Issuers: map[string]string{
				"spec.networking.gatewayClass":           "spec.networking.gatewayClass.certManager.issuerRef",
				"spec.networking.envoyGatewayController": "spec.networking.envoyGatewayController.certManager.issuerRef",
			},
		},
	}
	for _, hop := range in.Path {
		out.Steps = append(out.Steps, in.stepOf(hop))
	}

	if core, isCore := in.Resource.(gitlabCore); isCore {
		out.Adopts = core.Spec.AdoptHelmRelease
		if upgrade := core.Spec.Upgrade; upgrade != nil {
			out.GitalyKeptAhead = upgrade.ExternalGitalyKeptAhead
			if upgrade.Backup != nil && upgrade.Backup.Enabled {
				out.Fields.Backup = fieldBackup
			}
		}
	}

	return out
}

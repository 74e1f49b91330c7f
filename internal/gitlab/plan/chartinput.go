package plan

import (
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ChartInput converts the plan into the input of package gitlabchart, whose checks apply to GitLab's chart whichever
// tool installs it. The caller fills in Surroundings and the rest of Previous if its checks need them.
func (p *Plan) ChartInput() gitlabchart.Input {
	return gitlabchart.Input{
		Current:   p.Revision(),
		Installer: p.installer(),
		Files:     p.files,
		Previous:  gitlabchart.Previous{Version: p.Resource.running().Version},
	}
}

// Revision returns the plan's chart, values and rendered objects. It returns the zero value for a nil or empty plan.
func (p *Plan) Revision() gitlabchart.Revision {
	if p == nil || p.Resource == nil {
		return gitlabchart.Revision{}
	}

	chartSettings := p.settings
	if chartSettings == nil {
		// Fall back to the plan's values without the chart's defaults.
		chartSettings = new(settings.New(p.Effective, nil))
	}

	return gitlabchart.Revision{
		Step:            p.upgradeStep(Hop{Version: p.Target, Chart: p.Chart}),
		Key:             p.Release,
		Chart:           p.Chart,
		Effective:       p.Effective,
		Settings:        *chartSettings,
		Rendered:        p.Rendered,
		Unknown:         p.unknownSources(),
		Incomplete:      p.Incomplete(),
		Staged:          p.staged,
		Doubt:           p.provisional(),
		HasHiddenValues: p.HasHiddenValues(),
	}
}

// unknownSources describes all values that could not be read, such as a Secret in valuesFrom, as a single source.
// Inline values in spec.chart.values override that source, so they are certain whatever it contains.
func (p *Plan) unknownSources() values.UnknownSources {
	if !p.Incomplete() {
		return nil
	}

	inlineValues := values.NewBuilder(values.FreeForm)
	for _, leaf := range p.Effective.Leaves() {
		if leaf.Origin.Kind == values.FreeForm {
			inlineValues.Set(leaf.Origin.Field, leaf.Value, leaf.Path...)
		}
	}

	return values.UnknownSources{{Name: p.Resource.missing(), Overrides: []values.Layer{inlineValues.Layer()}}}
}

// installer describes how the operator installs and upgrades this release.
func (in Inputs) installer() gitlabchart.Installer {
	installer := gitlabchart.Installer{
		Operator:       true,
		Audience:       in.Audience,
		Kind:           v2alpha1.KindGitLabCore,
		Annotations:    in.Resource.Object().GetAnnotations(),
		FollowsPatches: in.Resource.version().Type != v2alpha1.VersionStatic,
		Fields:         in.findingFields(),
	}
	for _, hop := range in.Path {
		installer.Steps = append(installer.Steps, in.upgradeStep(hop))
	}

	core, isCore := in.Resource.(gitlabCore)
	if !isCore {
		return installer
	}

	installer.UpgradeGates = upgradeGates(core.Spec.Upgrade)
	installer.PatchGates = slices.DeleteFunc(upgradeGates(core.Spec.Upgrade), func(field string) bool {
		return field == fieldWindow
	})
	installer.Adopts = core.Spec.AdoptHelmRelease
	installer.GitalyKeptAhead = core.Spec.Upgrade != nil && core.Spec.Upgrade.ExternalGitalyKeptAhead
	if isBackupEnabled(core.Spec.Upgrade) {
		installer.Fields.Backup = fieldBackup
		installer.Fields.BackupArgs = fieldBackupArgs
		installer.BackupArgs = core.Spec.Upgrade.Backup.ExtraArgs
	}
	return installer
}

const (
	fieldWindow     = "spec.upgrade.window"
	fieldBackupArgs = "spec.upgrade.backup.extraArgs"
)

// upgradeGates returns the fields that ask for a backup, a window or an approval before each upgrade.
func upgradeGates(spec *v2alpha1.Upgrade) []string {
	if spec == nil {
		return nil
	}

	var fields []string
	if isBackupEnabled(spec) {
		fields = append(fields, "spec.upgrade.backup")
	}
	if spec.Window != nil {
		fields = append(fields, fieldWindow)
	}
	if spec.RequireApproval {
		fields = append(fields, "spec.upgrade.requireApproval")
	}
	return fields
}

// findingFields names the fields of a GitLabCore that findings about the chart point to.
func (in Inputs) findingFields() gitlabchart.Fields {
	return gitlabchart.Fields{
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
	}
}

// upgradeStep converts a hop, which is one chart version on the upgrade path, for package gitlabchart.
func (in Inputs) upgradeStep(hop Hop) gitlabchart.Step {
	core, isCore := in.Resource.(gitlabCore)
	if !isCore || hop.Chart == nil {
		return gitlabchart.Step{Version: hop.Version, Unavailable: true}
	}

	return gitlabchart.Step{
		Version:    hop.Version,
		AppVersion: hop.Chart.AppVersion,
		Resumed:    isUpgradingTo(&core.Status, hop.Version),
	}
}

// isUpgradingTo reports whether the upgrade step to a chart version has begun and has not finished.
func isUpgradingTo(status *v2alpha1.GitLabCoreStatus, chartVersion string) bool {
	step := status.BegunHop()
	if step == nil || step.GitLabVersion == "" {
		return false
	}

	finished := step.Version == status.Version
	return step.Version == chartVersion && !finished
}

package plan

import (
	"context"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// SecretFormats checks the format of Secrets.
type SecretFormats interface {
	// SecretProblem returns the same problem as ReadSecretProblem, but need not read an unchanged Secret again.
	SecretProblem(ctx context.Context, namespace string, use settings.SecretUse) string
}

// settingFaults reports values that the chart accepts but that do not work in GitLab. It also warns of settings for a
// component that is on by default with Helm but off under the operator.
func settingFaults(p *Plan, chartDefaults map[string]any) []finding.Fault {
	faults := gitlabchart.Check(p.ChartInput(), gitlabchart.OfValues)

	// The second check needs all of the user's values.
	layers, err := p.Resource.layers(p.Inputs)
	if err != nil || p.Incomplete() {
		return faults
	}

	// The last layer holds the operator's overrides, which would hide values that the user wrote.
	userValues := values.Merge(layers[:len(layers)-1]...).Written()
	return append(faults, p.settings.CheckDisabledComponents(chartDefaults, userValues)...)
}

// FixesForObject is gitlabchart.Revision.FixesForObject for the values that the plan's audience may read.
func (p *Plan) FixesForObject(ref object.Ref) []finding.Fix {
	if p.settings == nil {
		return nil
	}

	public, _ := p.public()
	revision := gitlabchart.Revision{Key: p.Release, Settings: p.settings.WithValues(public.Merged())}
	return revision.FixesForObject(ref)
}

// secretFaults reports the Secret keys that a GitLabCore's values reference and that have the wrong format or bucket.
// It does nothing in the webhook, which never reads Secrets.
func secretFaults(ctx context.Context, facts Facts, in Inputs) []finding.Fault {
	release := in.Resource.Release()
	if in.Audience == AnyCaller || release.Kind != ReleaseKindGitLabCore {
		return nil
	}

	var faults []finding.Fault
	for _, use := range in.secretUses() {
		problem := facts.SecretProblem(ctx, release.Namespace, use)
		if problem == "" {
			continue
		}

		fault := use.Fault(problem)
		if fault.Source.Kind == KindSecret && in.Audience != FileOwner {
			// The value comes from a Secret, so even its path is confidential. Point to the valuesFrom entry instead.
			fault = fault.At(values.Origin{Field: fault.Source.Reference})
		}
		faults = append(faults, fault)
	}
	return faults
}

// secretUses returns the Secret keys that the values reference, each with the format that GitLab expects.
func (in Inputs) secretUses() []settings.SecretUse {
	layers, err := in.Resource.layers(in)
	if err != nil {
		return nil // Compose reports this error.
	}

	chartSettings := settings.New(values.Merge(layers...), nil)
	uses := chartSettings.SecretUses()

	// The backup's checks depend on a bucket name, which may be among the values that were not read.
	core, isCore := in.Resource.Object().(*v2alpha1.GitLabCore)
	if isCore && !in.Incomplete() {
		uses = append(uses, chartSettings.BackupUses(backupBeforeUpgrade(core))...)
	}
	return uses
}

func backupBeforeUpgrade(core *v2alpha1.GitLabCore) settings.InstallerBackup {
	upgrade := core.Spec.Upgrade
	if upgrade == nil || upgrade.Backup == nil {
		return settings.InstallerBackup{}
	}

	backup := settings.InstallerBackup{Args: upgrade.Backup.ExtraArgs}
	if upgrade.Backup.Enabled {
		backup.ArgsField = fieldBackupArgs
	}
	return backup
}

// ReadSecretProblem reads a Secret key and describes the mistake in its format, or returns "" if there is none.
// The identity is the UID and resource version of the Secret that was read.
func ReadSecretProblem(
	ctx context.Context,
	facts Objects,
	namespace string,
	use settings.SecretUse,
) (problem, identity string) {
	secret, err := facts.Secret(ctx, namespace, use.Name)
	if err != nil {
		return "", secret.Identity // An unreadable Secret is no reason to block a release.
	}

	text, hasKey := secret.Data[use.Key]
	if !hasKey {
		return "", secret.Identity
	}
	return use.Problem(text), secret.Identity
}

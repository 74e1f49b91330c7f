package plan

import (
	"context"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// SecretFormats is implemented by the Facts that can judge a Secret without reading it each time.
type SecretFormats interface {
	// SecretProblem returns what ReadSecretProblem does.
	SecretProblem(ctx context.Context, namespace string, use settings.SecretUse) string
}

// settingFaults returns what GitLab itself makes of the values of an instance.
func settingFaults(p *Plan, defaults map[string]any) []finding.Fault {
	out := gitlabchart.Check(p.ChartInput(), gitlabchart.OfValues)
	if layers, err := p.Resource.layers(p.Inputs); err == nil && !p.Incomplete() {
		withoutOverrides := values.Merge(layers[:len(layers)-1]...)
		out = append(out, p.settings.TurnedOff(defaults, withoutOverrides.Written())...)
	}
	return out
}

// secretFaults checks the format of the Secrets that the values of an instance name. A webhook reads none.
func secretFaults(ctx context.Context, facts Facts, in Inputs) []finding.Fault {
	release := in.Resource.Release()
	if in.Audience == AnyCaller || release.Kind != ReleaseKindGitLabCore {
		return nil
	}

	layers, err := in.Resource.layers(in)
	if err != nil {
		return nil // Compose reports it.
	}

	var out []finding.Fault
	written := settings.New(values.Merge(layers...), nil)
	uses := written.SecretUses()
	// Values that were not read may name the bucket.
	if core, _ := in.Resource.Object().(*v2alpha1.GitLabCore); core != nil && !in.Incomplete() {
		uses = append(uses, written.BackupUses(backupArguments(core))...)
	}

	for _, use := range uses {
		var problem string
		if remembering, ok := facts.(SecretFormats); ok {
			problem = remembering.SecretProblem(ctx, release.Namespace, use)
		} else {
			problem, _ = ReadSecretProblem(ctx, facts, release.Namespace, use)
		}
		if problem == "" {
			continue
		}

		f := use.Fault(problem)
		if f.Source.Kind == KindSecret && in.Audience != FileOwner {
			f = f.At(values.Origin{Field: f.Source.Reference}) // The path of the value is content of a Secret too.
		}

		out = append(out, f)
	}

	return out
}

func backupArguments(core *v2alpha1.GitLabCore) []string {
	if upgrade := core.Spec.Upgrade; upgrade != nil && upgrade.Backup != nil {
		return upgrade.Backup.ExtraArgs
	}
	return nil
}

// ReadSecretProblem returns what is wrong with the format of a key, and the identity of the Secret
// that was read. A Secret that cannot be read has no problem: that is no reason to hold a release.
func ReadSecretProblem(
	ctx context.Context,
	facts Objects,
	namespace string,
	use settings.SecretUse,
) (problem, identity string) {
	content, err := facts.Secret(ctx, namespace, use.Name)
	if text, found := content.Data[use.Key]; err == nil && found {
		problem = use.Problem(text)
	}
	return problem, content.Identity
}

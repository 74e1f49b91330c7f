//go:build bridge

package offline

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/secretgen"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// planGitLabSecrets plans the Secrets that a valid GitLabSecrets declares.
func planGitLabSecrets(e *lint.Entry, existing map[string]*repo.Document) (secretsPlan, error) {
	var declared v2alpha1.GitLabSecrets
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(e.Object.Object, &declared); err != nil {
		at := e.Document.Position("status")
		return secretsPlan{}, fmt.Errorf("%s:%d: invalid status of %s; remove it, or get the resource from the cluster again: %w",
			at.File, at.Line, e.Resource, err)
	}
	secrets := make(map[string]*secretgen.Existing, len(existing))
	for name, s := range existing {
		secrets[name] = existingSecret(s)
	}
	ready := map[string][]string{}
	for _, s := range declared.Status.Secrets {
		if len(s.ReadyUnits) > 0 {
			ready[s.Name] = s.ReadyUnits
		}
	}
	plan := secretsPlan{Recorded: len(ready) > 0, Secrets: []plannedSecret{}}
	for _, s := range secretgen.Decide(declared.Spec, secrets, ready).Secrets {
		plan.Secrets = append(plan.Secrets, planned(s))
	}
	return plan, nil
}

func existingSecret(s *repo.Document) *secretgen.Existing {
	out := &secretgen.Existing{Data: make(map[string][]byte, len(s.Data))}
	out.Type, _ = s.Object["type"].(string)
	out.Immutable, _ = s.Object["immutable"].(bool)
	for key, value := range s.Data {
		out.Data[key] = []byte(value)
	}
	return out
}

func planned(s secretgen.SecretPlan) plannedSecret {
	out := plannedSecret{Name: s.Name, Type: s.Type, Exists: s.Exists, Ready: s.Ready, Units: []plannedUnit{}}
	if s.TypeDiffers {
		out.ExistingType = s.ExistingType
	}
	for _, d := range s.Decisions {
		out.Units = append(out.Units, plannedUnit{
			Name: d.Unit.Name, DataBearing: d.Unit.DataBearing, Action: strings.ToLower(d.Action.String()), Keys: d.Keys,
			Reason: string(d.Reason), Message: d.Message,
		})
	}
	return out
}

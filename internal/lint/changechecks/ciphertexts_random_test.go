package changechecks_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The controller decrypts a SealedSecret with a label made from its scope, namespace and name. A random move gets a
// warning exactly if it changes that label.
func TestARandomMoveOfASealedSecretWarnsIfItsLabelChanges(t *testing.T) {
	var cases []Case
	for seed := range uint64(12) {
		before, after := randomSealedMove(seed)
		manifest := Changed(before.manifest(), after.manifest())
		repositories := []Files{
			FluxApps{Manifests: manifest}.Files(),
			ArgoApps{Manifests: manifest}.Files(),
			FluxRelease{Template: manifest}.Files(),
		}

		move := Case{
			Name:  fmt.Sprintf("seed %d moves %v to %v", seed, before, after),
			Files: repositories[seed%3],
		}
		if before.label() != after.label() {
			move.WantFindings = []string{"warning ManifestInvalid"}
		}
		cases = append(cases, move)
	}

	RunCases(t, cases)
}

// sealedPlace is where a SealedSecret is, and how widely it is sealed.
type sealedPlace struct{ namespace, name, scope string }

// randomSealedMove draws two places. Options are repeated so that most fields stay the same.
func randomSealedMove(seed uint64) (before, after sealedPlace) {
	random := rand.New(rand.NewPCG(seed, 0))
	pick := func(options ...string) string {
		return options[random.IntN(len(options))]
	}
	draw := func(likelyScope string) sealedPlace {
		return sealedPlace{
			namespace: pick("web", "web", "default"),
			name:      pick("login", "login", "account"),
			scope:     pick(likelyScope, likelyScope, likelyScope, "strict"),
		}
	}

	before = draw(pick("strict", "namespace-wide", "cluster-wide"))

	return before, draw(before.scope)
}

// label returns what the controller decrypts with.
func (p sealedPlace) label() string {
	switch p.scope {
	case "strict":
		return p.namespace + "/" + p.name
	case "namespace-wide":
		return p.namespace
	default:
		return ""
	}
}

// manifest returns a SealedSecret with the same ciphertext in every place.
func (p sealedPlace) manifest() string {
	return Object{
		APIVersion:  "bitnami.com/v1alpha1",
		Kind:        "SealedSecret",
		Name:        p.name,
		Namespace:   p.namespace,
		Annotations: "sealedsecrets.bitnami.com/" + p.scope + ": 'true'",
		Body:        "spec: {encryptedData: {a: " + strings.Repeat("Ag", 20) + "}}",
	}.YAML()
}

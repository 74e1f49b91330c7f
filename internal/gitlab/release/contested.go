package release

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// ContestedDrift returns the objects that are left to another controller for now, and that are not as they were applied.
func (e *Engine) ContestedDrift(ctx context.Context, p *Pass) []object.Ref {
	var drifted []object.Ref
	for ref, applied := range e.Memory.contestedPrints(p.Object.GetUID(), p.Now) {
		if live, err := e.metadataOf(ctx, ref); err != nil || object.Fingerprint(live) != applied {
			drifted = append(drifted, ref)
		}
	}
	slices.SortFunc(drifted, func(a, b object.Ref) int { return cmp.Compare(a.String(), b.String()) })
	return drifted
}

// DescribeContested gives the cause and the next step for an object of ContestedDrift.
func DescribeContested(ref object.Ref) string {
	return fmt.Sprintf("another controller keeps changing %s %s; stop it, and the operator corrects the object within five minutes", ref.GVK.Kind, ref.Name)
}

func (m *Memory) contestedPrints(owner types.UID, now time.Time) map[object.Ref]string {
	m.mu.Lock()
	defer m.mu.Unlock()
	prints := map[object.Ref]string{}
	if known := m.owners[owner]; known != nil {
		for ref := range known.contested {
			if known.isContested(ref, now) {
				prints[ref] = known.prints[ref]
			}
		}
	}
	return prints
}

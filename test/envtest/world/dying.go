package world

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Dying returns a client of a process that is killed at one of its calls: it sends no other, and that one may have arrived.
func Dying(c client.WithWatch, at int, arrives bool) client.WithWatch {
	sent := 0
	return Through(c, func(_ context.Context, _ Call, send func() error) error {
		sent++
		if sent < at || sent == at && arrives {
			if err := send(); err != nil || sent < at {
				return err
			}
		}
		return ErrNoAnswer
	})
}

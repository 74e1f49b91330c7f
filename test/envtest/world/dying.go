package world

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Dying returns the client of a process that is killed during its call number at, counted from 1.
// That call and all later ones return ErrNoAnswer. If arrives is set, that call still reaches the server,
// and an error of the server is passed on.
func Dying(c client.WithWatch, at int, arrives bool) client.WithWatch {
	calls := 0
	return Through(c, func(_ context.Context, _ Call, send func() error) error {
		calls++
		if calls < at {
			return send()
		}

		if calls == at && arrives {
			if err := send(); err != nil {
				return err
			}
		}
		return ErrNoAnswer
	})
}

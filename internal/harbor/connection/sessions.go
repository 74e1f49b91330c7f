package connection

import (
	"sync"
	"time"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// sessions keeps what the reconciles that use one connection share, by its UID.
type sessions struct {
	mu    sync.Mutex
	byUID map[string]session
}

type session struct {
	options harborclient.Options
	client  *harborclient.Client
}

// open returns a client that shares the request limit of its connection, and the login state of all
// connections with the same credentials.
func (s *sessions) open(uid string, options harborclient.Options, now func() time.Time) (*harborclient.Client, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	options.Slots = s.byUID[uid].options.Slots
	if options.Slots == nil {
		options.Slots = harborclient.NewSlots()
	}
	if now != nil && options.Username != "" {
		options.Login = s.login(options, now)
	}

	made, err := harborclient.New(options)
	if err != nil {
		return nil, err
	}
	if s.byUID == nil {
		s.byUID = map[string]session{}
	}

	s.byUID[uid] = session{options: options, client: made}
	return made, nil
}

func (s *sessions) login(options harborclient.Options, now func() time.Time) *harborclient.Login {
	for _, other := range s.byUID {
		o := other.options
		if o.BaseURL == options.BaseURL && o.Username == options.Username && o.Password == options.Password {
			return o.Login
		}
	}
	return harborclient.NewLogin(now)
}

func (s *sessions) forget(uid string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.byUID, uid)
}

// LastClient returns the client that this process last built for a connection, or nil. It lets a
// namespace that is being deleted clean up after its Secrets are gone.
func (r *Resolver) LastClient(c Connection) *harborclient.Client {
	r.sessions.mu.Lock()
	defer r.sessions.mu.Unlock()
	return r.sessions.byUID[c.Identity.UID].client
}

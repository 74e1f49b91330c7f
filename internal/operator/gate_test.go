package operator

import (
	"errors"
	"net/http"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/webhook"

	"github.com/portcullis-operator/portcullis/internal/runtime/certs"
	"github.com/portcullis-operator/portcullis/webhooks"
)

// parts is a manager as far as the webhooks are registered with it.
type parts struct {
	manager.Manager
	server webhook.Server
	checks map[string]healthz.Checker
}

func (p *parts) GetWebhookServer() webhook.Server { return p.server }

func (p *parts) AddReadyzCheck(name string, check healthz.Checker) error {
	p.checks[name] = check
	return nil
}

func registered(t *testing.T, options WebhookOptions) *parts {
	t.Helper()
	p := &parts{server: webhook.NewServer(webhook.Options{Host: "127.0.0.1", Port: options.Port}), checks: map[string]healthz.Checker{}}
	g := &gate{options: Options{Webhooks: options}}
	if err := g.register(p, map[string]webhooks.Reviewer{"example.com": nil}, nil); err != nil {
		t.Fatal(err)
	}
	return p
}

func TestReadinessWaitsForTheWebhookListenerWhereThereIsOne(t *testing.T) {
	check, waits := registered(t, WebhookOptions{Port: 9443}).checks["webhooks"]
	if !waits || check(nil) == nil {
		t.Error("the manager is ready although its webhook server was not started")
	}
	if _, waits := registered(t, WebhookOptions{}).checks["webhooks"]; waits {
		t.Error("the manager waits for a webhook server it does not have")
	}
}

func TestTheListenerIsNotProbedBeforeThereIsACertificate(t *testing.T) {
	g := &gate{keeper: certs.New(certs.Options{})}
	err := g.listening(func(*http.Request) error {
		t.Error("a handshake is tried without a certificate")
		return nil
	})(nil)
	if !errors.Is(err, certs.ErrNotReady) {
		t.Errorf("the reason is %v", err)
	}
	g.keeper = nil
	if err := g.listening(func(*http.Request) error { return nil })(nil); err != nil {
		t.Errorf("with a certificate of somebody else and a listener that answers: %v", err)
	}
}

// versionReviewer also checks the versions in ConfigMaps.
type versionReviewer struct {
	webhooks.Reviewer
	webhooks.VersionReviewer
}

func TestConfigMapsAreAnsweredForOnlyWhereTheFlagIsSet(t *testing.T) {
	for _, set := range []bool{false, true} {
		p := &parts{server: webhook.NewServer(webhook.Options{}), checks: map[string]healthz.Checker{}}
		g := &gate{options: Options{Webhooks: WebhookOptions{Port: 9443, ConfigMaps: set}}}
		if err := g.register(p, map[string]webhooks.Reviewer{"example.com": versionReviewer{}}, nil); err != nil {
			t.Fatal(err)
		}
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, webhooks.ConfigMapPath(), nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, pattern := p.server.WebhookMux().Handler(request); (pattern == webhooks.ConfigMapPath()) != set {
			t.Errorf("with the flag set to %v the path is served by %q", set, pattern)
		}
	}
}

// Package webhooktest runs the real admission webhooks of Portcullis, and optionally its controllers, in another project's envtest suite.
//
//	env := &envtest.Environment{}
//	_, err := env.Start()
//	stop, err := webhooktest.Start(ctx, env, webhooktest.Options{Charts: os.DirFS("testdata/charts")})
//
// The GitLab kinds need the build tag bridge. The webhooks get a port and a certificate of their own, so the suite's own are not affected.
// docs/operator/webhooktest.md has the whole setup.
package webhooktest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"reflect"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	harborv1alpha1 "github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/operator"
)

// Options say what runs beside the webhooks of the Harbor kinds and of policies.
type Options struct {
	// Charts is a folder with archives of the charts gitlab, siphon and orbit. It turns the GitLab
	// kinds on. No chart is pulled.
	Charts fs.FS
	// Controllers also runs the reconcilers. An envtest has no kubelet, so a GitLabCore waits for
	// its first Job unless the test completes it.
	Controllers bool
	// TrustedHosts are the loopback addresses, as host or host:port, at which a reconciler may
	// reach a Harbor or a registry.
	TrustedHosts []string
}

// startTime bounds Start where its context does not.
const startTime = 2 * time.Minute

// Start installs the CRDs and the webhooks into a started environment, and returns once the API server asks the webhooks.
//
// The context bounds only the start. Call stop before the environment is stopped: it removes the webhooks and leaves the CRDs.
// Charts are rendered inside the test process, without the memory limit that the operator gives its render processes.
func Start(ctx context.Context, env *envtest.Environment, options Options) (stop func() error, err error) {
	if env.Config == nil {
		return nil, errors.New("the environment is not started: call its Start first")
	}
	if options.Charts != nil {
		if err := checkCharts(options.Charts); err != nil {
			return nil, err
		}
	}

	ctx, cancel := context.WithTimeout(ctx, startTime)
	defer cancel()
	config := rest.CopyConfig(env.Config)
	installed, err := install(config, options.Charts != nil)
	if err != nil {
		return nil, err
	}

	running, end := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan struct{})
	var failure error
	go func() {
		defer close(ended)
		failure = operator.Run(running, config, managerOptions(options, installed.serving))
		cancel() // A manager that cannot start is not waited for.
	}()
	stop = func() error {
		err := installed.remove(context.WithoutCancel(ctx))
		end()
		<-ended
		return errors.Join(err, failure)
	}
	if err := installed.await(ctx); err != nil {
		return nil, fmt.Errorf("start the webhooks: %w", cmp.Or(stop(), err))
	}

	return stop, nil
}

// checkCharts fails for a folder that cannot be read. The manager would start, and refuse every version as unavailable.
func checkCharts(charts fs.FS) error {
	if _, err := fs.ReadDir(charts, "."); err != nil {
		folder := reflect.ValueOf(charts)
		if folder.Kind() == reflect.String { // The errors of os.DirFS leave its folder out.
			return fmt.Errorf("read the folder %q of Options.Charts: %w", folder.String(), err)
		}
		return fmt.Errorf("read the folder of Options.Charts: %w", err)
	}
	return nil
}

func managerOptions(options Options, serving *envtest.WebhookInstallOptions) operator.Options {
	return operator.Options{
		Bridge:                options.Charts != nil,
		Charts:                options.Charts,
		WebhooksOnly:          !options.Controllers,
		TrustedRegistries:     options.TrustedHosts,
		ManagerServiceAccount: "gitlab-manager",
		Namespace:             corev1.NamespaceDefault,
		Concurrency:           4,
		HealthAddress:         "0",
		MetricsAddress:        "0",
		InTest:                true,
		Now:                   time.Now, //nolint:forbidigo // this is the main of the manager in a test
		Webhooks: operator.WebhookOptions{
			Host:    serving.LocalServingHost,
			Port:    serving.LocalServingPort,
			CertDir: serving.LocalServingCertDir,
		},
		Harbor: operator.HarborOptions{
			CreationPolicy: harborv1alpha1.CreationCreate,
			RequestTimeout: 30 * time.Second,
			Jitter:         rand.Float64, //nolint:forbidigo // as the clock
		},
	}
}

package webhooktest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/yaml"

	harborv1alpha1 "github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/webhooks"
)

const (
	probeInterval = 100 * time.Millisecond
	removeTimeout = 30 * time.Second
)

// installation registers the webhooks with a test's API server, and removes them when the test ends.
type installation struct {
	client client.Client
	// serving holds the local address and the certificate of the webhook server.
	serving *envtest.WebhookInstallOptions
	// configurations are the webhook configurations, in the order in which they are created.
	configurations []client.Object
}

// install creates the CRDs, and prepares the certificate and the configurations that registerWebhooks needs.
func install(config *rest.Config, withGitLab bool) (*installation, error) {
	harborReviewer, err := rules.NewReviewer()
	if err != nil {
		return nil, fmt.Errorf("list the Harbor kinds: %w", err)
	}

	resources := harborReviewer.Resources()
	if withGitLab {
		resources = append(resources, kinds.Checked()...)
	}

	if err := installCRDs(config, withGitLab); err != nil {
		return nil, err
	}

	kubeClient, err := client.New(config, client.Options{})
	if err != nil {
		return nil, fmt.Errorf("connect to the API server: %w", err)
	}

	serving := &envtest.WebhookInstallOptions{}
	if err := serving.PrepWithoutInstalling(); err != nil {
		return nil, fmt.Errorf("make a certificate for the webhooks: %w", err)
	}

	address := net.JoinHostPort(serving.LocalServingHost, strconv.Itoa(serving.LocalServingPort))
	target := webhooks.Target{URL: "https://" + address, CABundle: serving.LocalServingCAData}
	mutating, validating := webhooks.Configurations(target, resources...)

	return &installation{
		client:  kubeClient,
		serving: serving,
		// The mutating configuration is created last, so its first answer shows that the API server knows both.
		configurations: []client.Object{validating, mutating},
	}, nil
}

// installCRDs creates the embedded CRDs and waits until the API server serves them.
func installCRDs(config *rest.Config, withGitLab bool) error {
	loaders := []func() ([][]byte, error){crd.Harbor, crd.Policies}
	if withGitLab {
		loaders = append(loaders, crd.Files)
	}

	options := envtest.CRDInstallOptions{MaxTime: time.Minute}
	for _, loadFiles := range loaders {
		files, err := loadFiles()
		if err != nil {
			return err
		}

		for _, file := range files {
			definition := &apiextensionsv1.CustomResourceDefinition{}
			if err := yaml.Unmarshal(file, definition); err != nil { //nolint:forbidigo // the files are compiled in
				return fmt.Errorf("decode a CRD: %w", err)
			}
			options.CRDs = append(options.CRDs, definition)
		}
	}

	if _, err := envtest.InstallCRDs(config, options); err != nil {
		return fmt.Errorf("install the CRDs: %w", err)
	}
	return nil
}

// registerWebhooks creates the webhook configurations and waits until a webhook has answered the API server.
func (i *installation) registerWebhooks(ctx context.Context) error {
	for _, configuration := range i.configurations {
		if err := i.client.Create(ctx, configuration); err != nil {
			return fmt.Errorf("register the webhooks: %w", err)
		}
	}

	const pollImmediately = true
	var lastProbeErr error
	err := wait.PollUntilContextCancel(ctx, probeInterval, pollImmediately, func(ctx context.Context) (bool, error) {
		lastProbeErr = i.client.Create(ctx, invalidProject(), client.DryRunAll)
		return isWebhookRefusal(lastProbeErr), nil
	})
	if err != nil {
		return fmt.Errorf("wait for the first answer: %w", errors.Join(err, lastProbeErr))
	}
	return nil
}

// invalidProject returns a Harbor Project that the webhook is sure to refuse.
func invalidProject() *unstructured.Unstructured {
	project := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"deletionPolicy": "probe"}}}
	project.SetGroupVersionKind(harborv1alpha1.GroupVersion.WithKind("Project"))
	project.SetNamespace("kube-system")
	project.SetName("probe")
	return project
}

// isWebhookRefusal tells the webhook's refusal from the CRD's: only the webhook adds a finding code to the message.
func isWebhookRefusal(err error) bool {
	return err != nil && strings.Contains(err.Error(), "[FieldInvalid]")
}

// removeWebhooks deletes the certificate and the configurations that registerWebhooks created.
func (i *installation) removeWebhooks(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, removeTimeout)
	defer cancel()

	errs := []error{i.serving.Cleanup()}
	for _, configuration := range i.configurations {
		if wasCreated := configuration.GetUID() != ""; wasCreated {
			errs = append(errs, client.IgnoreNotFound(i.client.Delete(ctx, configuration)))
		}
	}

	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("remove the webhooks: %w", err)
	}
	return nil
}

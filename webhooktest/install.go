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

// installation is what Start puts into the API server, with the address and certificate of the webhooks.
type installation struct {
	client         client.Client
	serving        *envtest.WebhookInstallOptions
	configurations []client.Object
}

// install creates the CRDs and prepares the webhook configurations.
func install(config *rest.Config, gitlab bool) (*installation, error) {
	harbor, err := rules.NewReviewer()
	if err != nil {
		return nil, fmt.Errorf("list the Harbor kinds: %w", err)
	}

	checked := harbor.Resources()
	sources := []func() ([][]byte, error){crd.Harbor, crd.Policies}
	if gitlab {
		checked, sources = append(checked, kinds.Checked()...), append(sources, crd.Files)
	}

	options := envtest.CRDInstallOptions{MaxTime: time.Minute}
	for _, source := range sources {
		files, err := source()
		if err != nil {
			return nil, err
		}
		for _, file := range files {
			definition := &apiextensionsv1.CustomResourceDefinition{}
			if err := yaml.Unmarshal(file, definition); err != nil { //nolint:forbidigo // the files are compiled in
				return nil, fmt.Errorf("decode a CRD: %w", err)
			}
			options.CRDs = append(options.CRDs, definition)
		}
	}

	if _, err := envtest.InstallCRDs(config, options); err != nil {
		return nil, fmt.Errorf("install the CRDs: %w", err)
	}

	i := &installation{serving: &envtest.WebhookInstallOptions{}}
	if i.client, err = client.New(config, client.Options{}); err != nil {
		return nil, fmt.Errorf("connect to the API server: %w", err)
	}
	if err := i.serving.PrepWithoutInstalling(); err != nil {
		return nil, fmt.Errorf("make a certificate for the webhooks: %w", err)
	}

	address := net.JoinHostPort(i.serving.LocalServingHost, strconv.Itoa(i.serving.LocalServingPort))
	mutating, validating := webhooks.Configurations(webhooks.Target{
		URL:      "https://" + address,
		CABundle: i.serving.LocalServingCAData,
	}, checked...)
	// The mutating one is created last, so that its first answer shows that the API server knows both.
	i.configurations = []client.Object{validating, mutating}
	return i, nil
}

// await registers the webhooks and returns once one of them has answered the API server.
func (i *installation) await(ctx context.Context) error {
	for _, configuration := range i.configurations {
		if err := i.client.Create(ctx, configuration); err != nil {
			return fmt.Errorf("register the webhooks: %w", err)
		}
	}

	var last error
	err := wait.PollUntilContextCancel(ctx, 100*time.Millisecond, true, func(ctx context.Context) (bool, error) {
		last = i.probe(ctx)
		return last != nil && strings.Contains(last.Error(), "[FieldInvalid]"), nil // Only a webhook adds a code.
	})
	if err != nil {
		return fmt.Errorf("wait for the first answer: %w", errors.Join(err, last))
	}

	return nil
}

// probe sends an invalid resource as a dry run.
func (i *installation) probe(ctx context.Context) error {
	project := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"deletionPolicy": "probe"}}}
	project.SetGroupVersionKind(harborv1alpha1.GroupVersion.WithKind("Project"))
	project.SetNamespace("kube-system")
	project.SetName("probe")
	return i.client.Create(ctx, project, client.DryRunAll) //nolint:wrapcheck // await reads and wraps it
}

// remove deletes the webhook configurations that await created, and the certificate.
func (i *installation) remove(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	failures := []error{i.serving.Cleanup()}
	for _, configuration := range i.configurations {
		if configuration.GetUID() != "" {
			failures = append(failures, client.IgnoreNotFound(i.client.Delete(ctx, configuration)))
		}
	}
	if err := errors.Join(failures...); err != nil {
		return fmt.Errorf("remove the webhooks: %w", err)
	}
	return nil
}

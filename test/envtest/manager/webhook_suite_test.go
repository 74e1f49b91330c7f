// The specs in the files webhook_* send their requests through a real API server, as kubectl does.
// A manager in this process serves the webhooks, with a certificate that it issues itself.

package manager_test

import (
	"testing"

	. "github.com/onsi/ginkgo/v2"

	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var webhookSuite *suite

func TestWebhooks(t *testing.T) {
	if !world.InOwnProcess(t) {
		return
	}

	webhookSuite = start(t)
	BeforeSuite(startWebhooks)
	AfterSuite(stopWebhooks)
	runSpecs(t, "webhook", "The webhooks behind a real API server")
}

// startWebhooks first stores the objects that the webhooks would refuse, and then installs the webhooks.
func startWebhooks(ctx SpecContext) {
	storeTheExamplesThatChange(ctx)
	storeWhatWasValidYesterday(ctx)

	webhookSuite.install(ctx)
	webhookSuite.operator = webhookSuite.startOperator()
	webhookSuite.refusesNonsense(ctx) // Wait until the API server calls them.
}

// stopWebhooks stops the manager, unless the set-up failed before it started.
func stopWebhooks() {
	if webhookSuite.operator != nil {
		webhookSuite.operator.stop()
	}
}

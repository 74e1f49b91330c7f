//go:build e2e

package e2e

import (
	"context"
	"path/filepath"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// This file gives each manager only the roles that the chart ships, so that a missing permission fails a spec.

// The ServiceAccounts of the managers that run without the chart. The first two are named as in the chart.
const (
	accountsNamespace = "portcullis-e2e"
	managerAccount    = "portcullis-manager"
	webhooksAccount   = "portcullis-webhooks"
	combinedAccount   = "portcullis-combined"
)

// kubeconfigs has the file of each of those accounts.
var kubeconfigs = map[string]string{}

// accountFor chooses the account that has only the roles for the work that a manager's flags ask for.
func accountFor(flags []string) string {
	switch {
	case slices.Contains(flags, "--controllers=false"):
		return webhooksAccount
	case strings.Contains(strings.Join(flags, " "), "--webhook-port 0"):
		return managerAccount
	default:
		return combinedAccount
	}
}

// createAccounts gives each account its roles of the chart, and writes its kubeconfig.
func createAccounts(ctx context.Context) {
	GinkgoHelper()
	for _, name := range []string{accountsNamespace, home} {
		ns := &corev1.Namespace{Name: name}
		Expect(client.IgnoreAlreadyExists(cluster.Create(ctx, ns))).To(Succeed())
	}

	rolesByAccount := map[string][]string{
		managerAccount:  {"manager", "gitlab", "harbor"},
		webhooksAccount: {"webhooks", "webhooks-gitlab", "webhooks-harbor"},
		combinedAccount: {"manager", "gitlab", "harbor", "webhooks", "webhooks-gitlab", "releases"},
	}
	for name, roles := range rolesByAccount {
		account := &corev1.ServiceAccount{Namespace: accountsNamespace, Name: name}
		role := &rbacv1.ClusterRole{Name: "e2e-" + name, Rules: shippedRules(roles)}
		binding := &rbacv1.ClusterRoleBinding{
			ObjectMeta: role.ObjectMeta,
			RoleRef:    rbacv1.RoleRef{Kind: "ClusterRole", Name: role.Name},
			Subjects:   []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: accountsNamespace, Name: name}},
		}
		for _, resource := range []client.Object{account, role, binding} {
			// An interrupted run leaves them.
			Expect(client.IgnoreNotFound(cluster.Delete(ctx, resource))).To(Succeed())
			createWithCleanup(ctx, resource)
		}

		kubeconfigs[name] = filepath.Join(GinkgoT().TempDir(), "kubeconfig")
		writeKubeconfig(ctx, ctrl.GetConfigOrDie(), account, kubeconfigs[name])
	}
}

// shippedRules returns the rules of the chart's roles. It includes the rules for the operator's own namespace,
// because each spec gives its manager another namespace.
func shippedRules(roles []string) []rbacv1.PolicyRule {
	GinkgoHelper()
	var rules []rbacv1.PolicyRule
	for _, name := range roles {
		text := testfile.Text(GinkgoTB(), "../../charts/portcullis/files/"+name+"-role.yaml")
		for document := range strings.SplitSeq(text, "---\n") {
			var role rbacv1.Role
			Expect(yaml.Unmarshal([]byte(document), &role)).To(Succeed())
			rules = append(rules, role.Rules...)
		}
	}
	return rules
}

// writeKubeconfig writes a kubeconfig with a token of a ServiceAccount.
func writeKubeconfig(ctx context.Context, server *rest.Config, account *corev1.ServiceAccount, file string) {
	GinkgoHelper()
	const day int64 = 24 * 60 * 60
	token := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{ExpirationSeconds: new(day)}}
	Expect(cluster.SubResource("token").Create(ctx, account, token)).To(Succeed())

	config := clientcmdapi.NewConfig()
	config.Clusters["cluster"] = &clientcmdapi.Cluster{
		Server: server.Host, CertificateAuthority: server.CAFile, CertificateAuthorityData: server.CAData,
	}
	config.AuthInfos["account"] = &clientcmdapi.AuthInfo{Token: token.Status.Token}
	config.Contexts["default"] = &clientcmdapi.Context{Cluster: "cluster", AuthInfo: "account"}
	config.CurrentContext = "default"

	Expect(clientcmdapi.FlattenConfig(config)).To(Succeed())
	Expect(clientcmd.WriteToFile(*config, file)).To(Succeed())
}

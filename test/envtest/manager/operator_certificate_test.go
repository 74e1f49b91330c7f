//go:build bridge

package manager_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/operator"
	"github.com/portcullis-operator/portcullis/test/envtest/managers"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
	"github.com/portcullis-operator/portcullis/webhooks"
)

// TestTheAPIServerShowsItsCertificateToTheWebhooks configures the API server as docs/operator/hardening.md says.
func TestTheAPIServerShowsItsCertificateToTheWebhooks(t *testing.T) {
	if !world.InOwnProcess(t) {
		return
	}
	folder := t.TempDir()
	pool := clientCertificate(t, folder)
	server := world.StartWith(t, map[string]string{"admission-control-config-file": admissionConfiguration(t, folder)}, world.Own(t), world.Routing(t))
	managers.InstallOn(t, server, managers.StandIns(t), func(o *operator.Options) { o.Webhooks.ClientCAs = pool })

	broken := &v2alpha1.GitLabCore{ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, Name: "broken"}}
	broken.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: "0.0.0"}
	var answer error
	for end := time.Now().Add(2 * time.Minute); !apierrors.IsInvalid(answer) && time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		answer = server.Live.Create(t.Context(), broken.DeepCopy())
	}
	if !apierrors.IsInvalid(answer) || !strings.Contains(answer.Error(), "[VersionUnavailable]") {
		t.Errorf("the API server does not reach the webhooks: %v", answer)
	}

	configuration := &admissionregistrationv1.ValidatingWebhookConfiguration{}
	if err := server.Live.Get(t.Context(), client.ObjectKey{Name: webhooks.ConfigurationName}, configuration); err != nil {
		t.Fatal(err)
	}
	anybody := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	response, err := anybody.Post(*configuration.Webhooks[0].ClientConfig.URL, "application/json", strings.NewReader("{}"))
	if err == nil {
		_ = response.Body.Close()
		t.Errorf("a pod without a certificate is answered with %s", response.Status)
	}
}

// admissionConfiguration writes the two files of docs/operator/hardening.md that make an API server show a client certificate, with the paths of
// this test and for every webhook, and returns the one that its flag names.
func admissionConfiguration(t *testing.T, folder string) string {
	t.Helper()
	document, err := os.ReadFile("../../../docs/operator/hardening.md")
	if err != nil {
		t.Fatal(err)
	}
	here := strings.NewReplacer("/etc/kubernetes/webhooks", folder, "portcullis-webhook.portcullis-system.svc", "'*'", "\n   ", "\n")
	var files []string
	for _, kind := range []string{"AdmissionConfiguration", "Config"} {
		_, text, _ := strings.Cut(string(document), "kind: "+kind+"\n")
		text, _, found := strings.Cut(text, "```")
		if !found {
			t.Fatalf("docs/operator/hardening.md has no %s", kind)
		}
		files = append(files, here.Replace("\n   kind: "+kind+"\n"+text))
	}
	writeFile(t, folder, "kubeconfig", "apiVersion: v1"+files[1])
	return writeFile(t, folder, "admission.yaml", "apiVersion: apiserver.config.k8s.io/v1"+files[0])
}

// clientCertificate writes a client certificate and its key, and returns the authority that signed it: itself.
func clientCertificate(t *testing.T, folder string) *x509.CertPool {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "kube-apiserver"}, NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	text := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}))
	writeFile(t, folder, "tls.crt", text)
	writeFile(t, folder, "tls.key", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})))
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM([]byte(text))
	return pool
}

func writeFile(t *testing.T, folder, name, text string) string {
	t.Helper()
	file := filepath.Join(folder, name)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

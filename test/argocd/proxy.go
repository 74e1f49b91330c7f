package argocd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/clientcmd/api"
)

// Proxy gives a cluster another address on loopback. Close its Config, since its own Close would wait for Argo CD's
// watches.
//
// In every sync, Argo CD parses the OpenAPI v3 document of each group only to learn whether PATCH has the parameter
// fieldValidation, which takes half of its processor time. The proxy serves just that part of these documents.
func Proxy(config *rest.Config) (*httptest.Server, error) {
	target, err := url.Parse(config.Host)
	if err != nil {
		return nil, fmt.Errorf("read the address of the cluster: %w", err)
	}

	transport, err := rest.TransportFor(config)
	if err != nil {
		return nil, fmt.Errorf("connect to the cluster: %w", err)
	}

	handler := httputil.NewSingleHostReverseProxy(target)
	handler.Transport = &patchesOnly{next: transport}
	return httptest.NewServer(handler), nil
}

// writeKubeconfig writes the file with which a program connects to a proxy.
func writeKubeconfig(file string, proxy *httptest.Server) error {
	return clientcmd.WriteToFile(api.Config{
		Clusters:       map[string]*api.Cluster{"proxy": {Server: proxy.URL}},
		Contexts:       map[string]*api.Context{"proxy": {Cluster: "proxy"}},
		CurrentContext: "proxy",
	}, file)
}

// patchesOnly shortens the OpenAPI v3 documents, and passes everything else on.
type patchesOnly struct {
	next http.RoundTripper
	// documents are those that were shortened, by their URL, which has the hash of the content.
	documents sync.Map
}

func (p *patchesOnly) RoundTrip(request *http.Request) (*http.Response, error) {
	if !strings.HasPrefix(request.URL.Path, "/openapi/v3/") || !request.URL.Query().Has("hash") {
		return p.next.RoundTrip(request)
	}

	cached, _ := p.documents.Load(request.URL.String())
	text, ok := cached.([]byte)
	if !ok {
		// The transport then decompresses the answer.
		request.Header.Del("Accept-Encoding")
		response, err := p.next.RoundTrip(request)
		if err != nil || response.StatusCode != http.StatusOK {
			return response, err
		}
		defer func() { _ = response.Body.Close() }()
		if text, err = patchOperations(response.Body); err != nil {
			return nil, fmt.Errorf("shorten %s: %w", request.URL.Path, err)
		}
		p.documents.Store(request.URL.String(), text)
	}
	return &http.Response{
		StatusCode:    http.StatusOK,
		Header:        http.Header{"Content-Type": {"application/json"}},
		Body:          io.NopCloser(bytes.NewReader(text)),
		ContentLength: int64(len(text)),
	}, nil
}

// patchOperations reduces an OpenAPI v3 document to the kind and the parameters of each PATCH operation.
func patchOperations(document io.Reader) ([]byte, error) {
	var part struct {
		Version string `json:"openapi"`
		Paths   map[string]struct {
			Patch *struct {
				Kind       json.RawMessage `json:"x-kubernetes-group-version-kind,omitempty"`
				Parameters []struct {
					Name string `json:"name"`
					In   string `json:"in"`
				} `json:"parameters"`
			} `json:"patch,omitempty"`
		} `json:"paths"`
	}
	if err := json.NewDecoder(document).Decode(&part); err != nil {
		return nil, err
	}
	return json.Marshal(part)
}

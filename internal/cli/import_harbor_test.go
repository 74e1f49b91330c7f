package cli_test

import (
	"encoding/pem"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

func TestImportHarbor(t *testing.T) {
	harbor := fakeharbor.New()
	server := httptest.NewTLSServer(harbor)
	defer server.Close()
	files := fstest.MapFS{"ca.pem": {Data: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})}}
	login := "--password-stdin --ca-file ca.pem --url " + server.URL
	for _, c := range []struct {
		args, forbidden string
		code            int
		stdout, stderr  string
	}{
		{args: login + " -n registry", stdout: "namespace: registry", stderr: `Secret "harbor-credentials"`},
		{args: login + " --cluster-connection company", stdout: "kind: ClusterHarborConnection"},
		{args: login, forbidden: "/scanners", code: 2, stdout: "caBundle:", stderr: "not imported: scanners"},
		{args: login + " -u stranger", code: 2, stderr: "401"},
		{args: login + " --project none", code: 2, stderr: `project "none" does not exist`},
		{args: login + " -n Team_A", code: 2, stderr: "invalid --namespace"},
		{args: strings.Replace(login, "://", "://admin:"+fakeharbor.Password+"@", 1), code: 2, stderr: "must not contain credentials"},
		{args: "--password-stdin --url " + server.URL, code: 2, stderr: "--ca-file"},
		{args: "--url " + server.URL, code: 2, stderr: "no password"},
		{code: 2, stderr: "set --url"},
	} {
		if harbor.Heal(); c.forbidden != "" {
			harbor.Fail(fakeharbor.Fault{Path: c.forbidden, Status: http.StatusForbidden})
		}
		var stdout, stderr strings.Builder
		code := cli.Run(t.Context(), cli.Env{
			Name: "portcullis", Stdin: strings.NewReader(fakeharbor.Password + "\r\n"), Stdout: &stdout, Stderr: &stderr,
			DirFS: func(string) fs.FS { return files }, Lookup: func(string) (string, bool) { return "", false },
		}, strings.Fields("import harbor "+c.args))
		out, log := stdout.String(), stderr.String()
		if code != c.code || !strings.Contains(out, c.stdout) || (out == "") != (c.stdout == "") || !strings.Contains(log, c.stderr) ||
			strings.Contains(out+log, fakeharbor.Password) {
			t.Errorf("%s: exit %d\n%s%s", c.args, code, out, log)
		}
	}
}

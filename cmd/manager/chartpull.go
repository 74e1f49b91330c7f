package main

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"time"

	chartpull "github.com/portcullis-operator/portcullis/internal/chart/pull"
	"github.com/portcullis-operator/portcullis/internal/operator"
)

// defaultCharts is where the image has its charts and their signing key.
const defaultCharts = "/charts"

// toggle reads a variable that is true or false.
func toggle(get func(name, otherwise string) string, name, otherwise string) (bool, error) {
	on, err := strconv.ParseBool(get(name, otherwise))
	if err != nil {
		return false, fmt.Errorf("%s must be true or false, not %q", name, get(name, ""))
	}
	return on, nil
}

// chartPull reads where charts are pulled from. Nothing is written where no chart will be pulled.
func (s *settings) chartPull(get func(name, otherwise string) string) []error {
	var mistakes []error
	note := func(err error) {
		if err != nil {
			mistakes = append(mistakes, err)
		}
	}
	enabled, err := toggle(get, envPull, "true")
	note(err)
	plain, err := toggle(get, envPullHTTP, "false")
	note(err)
	verify, err := toggle(get, envPullVerify, "true")
	note(err)
	ttl, err := time.ParseDuration(get(envCacheTTL, "30m"))
	if err != nil || ttl < 0 {
		note(fmt.Errorf("%s must be a duration with a unit, such as 30m, or 0 to keep charts, not %q", envCacheTTL, get(envCacheTTL, "")))
	}
	bundledKey := filepath.Join(get(envCharts, defaultCharts), chartpull.BundledKeyring)
	pull := operator.ChartPull{
		Repository: get(envRepository, "https://charts.gitlab.io/"), AllowHTTP: plain, Keyring: get(envKeyring, ""), Unverified: !verify,
		CacheFolder: get(envCacheDirectory, filepath.Join(os.TempDir(), "gitlab-operator-charts")), CacheTTL: ttl,
		DefaultKeyring: bundledKey,
	}
	note(checkRepository(pull.Repository, plain))
	if info, err := os.Stat(pull.Keyring); err == nil && info.IsDir() {
		note(fmt.Errorf("%s must be a file with public keys; %q is a directory", envKeyring, pull.Keyring))
	}
	if enabled && s.options.Bridge {
		note(checkWritable(pull.CacheFolder))
		s.options.ChartPull = pull
	}
	return mistakes
}

// checkRepository does not repeat the address, which may hold a password.
func checkRepository(address string, plain bool) error {
	to, err := url.Parse(address)
	switch {
	case err != nil || to.Host == "" || to.Scheme != "https" && to.Scheme != "http":
		return fmt.Errorf("%s must be the address of an index repository, such as https://charts.example.com/stable", envRepository)
	case to.Scheme == "http" && !plain:
		return fmt.Errorf("%s must start with https://; %s=true allows http://", envRepository, envPullHTTP)
	}
	return nil
}

func checkWritable(folder string) error {
	err := os.MkdirAll(folder, 0o700)
	if err == nil {
		var tried string
		if tried, err = os.MkdirTemp(folder, ".pull-"); err == nil {
			err = os.Remove(tried)
		}
	}
	if err != nil {
		return fmt.Errorf("%s must be a directory that can be written to; %s=false pulls no charts: %w", envCacheDirectory, envPull, err)
	}
	return nil
}

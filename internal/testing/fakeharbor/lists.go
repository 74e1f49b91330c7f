package fakeharbor

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
)

// list answers with a page of what matches the query.
func list(w http.ResponseWriter, r *http.Request, all []Object, matches func(Object) bool) {
	page, size := integer(r, "page", 1), integer(r, "page_size", 10)
	if size > 100 {
		refuse(w, http.StatusUnprocessableEntity, "page_size in query should be less than or equal to 100")
		return
	}
	found := []Object{}
	for _, o := range all {
		if matches(o) && asked(r, o) {
			found = append(found, o)
		}
	}
	w.Header().Set("X-Total-Count", strconv.Itoa(len(found)))
	from := min((page-1)*size, len(found))
	send(w, found[from:min(from+size, len(found))])
}

func integer(r *http.Request, name string, otherwise int) int {
	n, err := strconv.Atoi(r.URL.Query().Get(name))
	if err != nil {
		return otherwise
	}
	return n
}

// asked applies the query q: exact values, decoded once more than other parameters. A field that an object does not have matches everything.
func asked(r *http.Request, o Object) bool {
	for term := range strings.SplitSeq(r.URL.Query().Get("q"), ",") {
		field, value, ok := strings.Cut(term, "=")
		has, known := o[field]
		if decoded, err := url.QueryUnescape(value); err == nil {
			value = decoded
		}
		if ok && known && fmt.Sprint(has) != strings.TrimPrefix(value, `\`) {
			return false
		}
	}
	return true
}

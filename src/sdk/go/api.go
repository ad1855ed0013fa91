package odradektest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"
)

// responseTimeout exceeds the longest wait of the testing API, so it only catches a broker that has stalled.
const responseTimeout = 3 * time.Minute

// list is a response with several items.
type list[Item any] struct{ Items []Item }

// waitError is the error of a wait that has timed out. Its message has the possible causes.
type waitError struct{ error }

// call sends a request to the testing API. It encodes body as JSON, and decodes the response into result. Both may be
// nil. If result is an io.Writer, it receives the response as it is.
func (s *Server) call(method, path string, query url.Values, body, result any) error {
	return s.send(method, s.AdminURL+"/testing/"+path+"?"+query.Encode(), body, result)
}

// send is like call, but takes a complete URL.
func (s *Server) send(method, address string, body, result any) error {
	var content bytes.Buffer
	if body != nil {
		if err := json.NewEncoder(&content).Encode(body); err != nil {
			return err
		}
	}
	request, err := http.NewRequest(method, address, &content)
	if err != nil {
		return err
	}
	if body != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	if s.login != nil {
		request.SetBasicAuth(s.login.name, s.login.password)
	}
	response, err := s.client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusRequestTimeout {
		return waitError{errorOf(response)}
	}
	if response.StatusCode >= http.StatusMultipleChoices {
		return errorOf(response)
	}
	switch result := result.(type) {
	case nil:
		_, err = io.Copy(io.Discard, response.Body)
	case io.Writer:
		_, err = io.Copy(result, response.Body)
	default:
		err = json.NewDecoder(response.Body).Decode(result)
	}
	return err
}

// errorOf returns the broker's own message, which for a timeout describes the state that the broker saw.
func errorOf(response *http.Response) error {
	// The testing API sets Error, and Connect's REST API sets Message.
	var failure struct{ Error, Message string }
	if err := json.NewDecoder(response.Body).Decode(&failure); err == nil {
		for _, text := range []string{failure.Message, failure.Error} {
			if text != "" {
				return errors.New(text)
			}
		}
	}
	return fmt.Errorf("%s returned %s", response.Request.URL, response.Status)
}

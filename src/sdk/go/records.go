package odradektest

import (
	"encoding/json"
	"time"
	"unicode/utf8"
)

// Headers has the values of each header name. A value may contain any bytes. A null value is read as "".
type Headers map[string][]string

// Record is a record to produce.
type Record struct {
	// Key is nil, a string or a []byte, or else any value that the topic's key schema allows. It selects the
	// partition as in the Java client and franz-go (murmur2).
	Key any
	// Value is nil for a tombstone, a string or a []byte. A struct, map or slice is written as JSON, or encoded with
	// the topic's schema.
	Value   any
	Headers Headers
	// Partition overrides the partition that Key selects.
	Partition *int32
	// Timestamp defaults to the broker's time.
	Timestamp time.Time
}

// InPartition returns a copy of the record for the given partition.
func (r Record) InPartition(partition int32) Record {
	r.Partition = &partition
	return r
}

// MarshalJSON returns the record in the form of the testing API.
func (r Record) MarshalJSON() ([]byte, error) {
	fields := struct {
		Key         *any                     `json:"key,omitempty"`
		KeyBase64   *[]byte                  `json:"keyBase64,omitempty"`
		Value       *any                     `json:"value,omitempty"`
		ValueBase64 *[]byte                  `json:"valueBase64,omitempty"`
		Headers     map[string][]headerBytes `json:"headers,omitempty"`
		Partition   *int32                   `json:"partition,omitempty"`
		Timestamp   *int64                   `json:"timestamp,omitempty"`
	}{Headers: map[string][]headerBytes{}, Partition: r.Partition}
	fields.Key, fields.KeyBase64 = jsonOrBytes(r.Key)
	fields.Value, fields.ValueBase64 = jsonOrBytes(r.Value)
	for name, values := range r.Headers {
		for _, value := range values {
			fields.Headers[name] = append(fields.Headers[name], headerBytes{Base64: append([]byte{}, value...)})
		}
	}
	if !r.Timestamp.IsZero() {
		timestamp := r.Timestamp.UnixMilli()
		fields.Timestamp = &timestamp
	}
	return json.Marshal(fields)
}

// jsonOrBytes returns a key or value itself, or else its bytes if a JSON string cannot carry them.
func jsonOrBytes(data any) (*any, *[]byte) {
	if text, isText := data.(string); isText && !utf8.ValidString(text) {
		data = []byte(text)
	}
	if raw, isRaw := data.([]byte); isRaw {
		return nil, &raw
	}
	return &data, nil
}

// StoredRecord is a record that was read from a topic.
type StoredRecord struct {
	Topic     string
	Partition int32
	Offset    int64
	Timestamp time.Time
	// Key and Value are the stored bytes. Each is nil if it is null.
	Key     []byte
	Value   []byte
	Headers Headers

	keyJSON   json.RawMessage
	valueJSON json.RawMessage
}

// DecodeValue stores the value in target, like [json.Unmarshal]. The value must be JSON, text, or data that its
// schema has decoded.
func (r StoredRecord) DecodeValue(target any) error {
	return json.Unmarshal(r.valueJSON, target)
}

// DecodeKey stores the key in target, like [json.Unmarshal]. The key must be text, or data that its schema has decoded.
func (r StoredRecord) DecodeKey(target any) error {
	return json.Unmarshal(r.keyJSON, target)
}

// UnmarshalJSON reads a record in the form of the testing API.
func (r *StoredRecord) UnmarshalJSON(data []byte) error {
	var sent struct {
		Topic                  string
		Partition              int32
		Offset, Timestamp      int64
		Key, Value             json.RawMessage
		KeyBase64, ValueBase64 []byte
		Headers                map[string]headerValues
	}
	if err := json.Unmarshal(data, &sent); err != nil {
		return err
	}
	*r = StoredRecord{
		Topic:     sent.Topic,
		Partition: sent.Partition,
		Offset:    sent.Offset,
		Timestamp: time.UnixMilli(sent.Timestamp),
		Key:       sent.KeyBase64,
		Value:     sent.ValueBase64,
		Headers:   Headers{},
		keyJSON:   sent.Key,
		valueJSON: sent.Value,
	}
	for name, values := range sent.Headers {
		r.Headers[name] = values
	}
	return nil
}

type headerBytes struct {
	Base64 []byte `json:"base64"`
}

// headerValues reads a header, which the API sends as a string, null, headerBytes, or an array of these.
type headerValues []string

func (h *headerValues) UnmarshalJSON(data []byte) error {
	var err error
	switch data[0] {
	case '[':
		var repeated []headerValues
		err = json.Unmarshal(data, &repeated)
		for _, values := range repeated {
			*h = append(*h, values...)
		}
	case '{':
		var raw headerBytes
		err = json.Unmarshal(data, &raw)
		*h = headerValues{string(raw.Base64)}
	default:
		var text string
		err = json.Unmarshal(data, &text)
		*h = headerValues{text}
	}
	return err
}

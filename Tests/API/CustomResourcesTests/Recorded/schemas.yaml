# Each case is the schema of `spec`, and values of `spec` to create or, with `old`, to update.
# record.py writes kube-apiserver's errors for them to schemas.json.
- schema: {type: object, properties: {low: {type: integer}, high: {type: integer}}, x-kubernetes-validations: [{rule: self.low <= self.high}]}
  values: [{low: 1, high: 2}, {low: 3, high: 2}, {low: 1}, {low: a, high: 2}]
- schema: {type: object, minProperties: 1, maxProperties: 1, properties: {url: {type: string}, path: {type: string}}, oneOf: [{required: [url]}, {required: [path]}]}
  values: [{url: a}, {}, {url: a, path: b}, {url: 1, path: b}]
- schema: {type: string, anyOf: [{format: ipv4}, {format: ipv6}], not: {enum: [1.1.1.1]}}
  values: [1.2.3.4, "::1", x, 1.1.1.1]
- schema: {type: integer, allOf: [{minimum: 2}, {multipleOf: 2}], maximum: 10, exclusiveMaximum: true}
  values: [4, 1, 3, 10, 4.5]
- schema: {type: integer, format: int32}
  values: [1, 3000000000]
- schema: {type: number, minimum: 0.5, multipleOf: 0.1}
  values: [0.7, 0.2, 0.75]
- schema: {x-kubernetes-int-or-string: true, anyOf: [{type: integer}, {type: string}], pattern: '^\d+%$', x-kubernetes-validations: [{rule: "type(self) == string || self < 5"}]}
  values: [1, 7, 5%, x, true]
- schema: {type: string, minLength: 2, maxLength: 3, pattern: '^\p{Greek}+$'}
  values: [αβ, a, abcd, ab]
- schema: {type: array, minItems: 1, maxItems: 2, x-kubernetes-list-type: set, items: {type: boolean, enum: [true]}}
  values: [[], [true, true, true], [false], [null]]
- schema: {type: object, properties: {a: {type: string, format: hostname}, b: {type: string, format: mac}, c: {type: string, format: k8s-short-name}, d: {type: string, format: hexcolor}}}
  values: [{a: a.example, b: "01:02:03:04:05:06", c: a, d: "#fff"}, {a: a b, b: "01", c: A, d: x}]
- schema:
    type: object
    properties: {a: {type: integer}, b-c: {type: object, additionalProperties: {type: integer}}, namespace: {type: string}}
    x-kubernetes-validations:
      - {rule: "self.a != 1", message: not one, reason: FieldValueForbidden, fieldPath: .a}
      - {rule: "self.a != 2", messageExpression: "'a is %d'.format([self.a])", fieldPath: ".b-c['x.y']"}
      - {rule: "self.a != 3", messageExpression: "self.namespace", message: fallback, reason: FieldValueRequired}
      - {rule: "self.a != 4", reason: FieldValueDuplicate, message: twice}
      - {rule: "!has(self.b__dash__c) || self.b__dash__c.x > 0 && self.__namespace__ == 'n'"}
  values: [{a: 1}, {a: 2}, {a: 3}, {a: 4}, {a: 0, b-c: {x: 1}, namespace: "n"}, {a: 0, b-c: {x: 0}}]
- schema: {type: object, maxProperties: 5, additionalProperties: {type: string, format: duration, maxLength: 9, x-kubernetes-validations: [{rule: "self < duration('1h')"}]}}
  values: [{a: 5m}, {a: 2h}, {a: 1d}]
- schema: {type: number, x-kubernetes-validations: [{rule: self + 0.5 > 2.0}]}
  values: [2, 1, 0.5]
- schema:
    type: array
    maxItems: 9
    x-kubernetes-list-type: map
    x-kubernetes-list-map-keys: [k]
    items:
      type: object
      required: [k]
      properties:
        k: {type: integer}
        v: {type: integer, x-kubernetes-validations: [{rule: self >= oldSelf, message: may not shrink}]}
    x-kubernetes-validations: [{rule: size(self) < 3}]
  old: [{k: 1, v: 5}, {k: 2, v: 1}]
  values: [[{k: 2, v: 1}, {k: 1, v: 5}], [{k: 2, v: 2}, {k: 1, v: 4}], [{k: 3}, {k: 3}, {k: 4}]]
- schema: {type: array, maxItems: 9, x-kubernetes-list-type: set, items: {type: integer}, x-kubernetes-validations: [{rule: self == oldSelf}]}
  old: [1, 2]
  values: [[2, 1], [1, 3]]
- schema: {type: integer, x-kubernetes-validations: [{rule: "self > oldSelf.orValue(5)", optionalOldSelf: true}]}
  values: [5, 6]
- schema:
    type: object
    properties:
      a: {type: string, maxLength: 1}
      b: {type: integer, x-kubernetes-validations: [{rule: self > 0}]}
      c: {type: array, maxItems: 5, items: {type: integer, minimum: 0, x-kubernetes-validations: [{rule: self != 7}]}}
      d: {type: integer}
  old: {a: long, b: 0, c: [-1, 7]}
  values: [{a: long, b: 0, c: [-1, 7], d: 1}, {a: longer, b: 0}, {b: -1}, {c: [-1, 7, 1]}]
- schema: {type: object, x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true, x-kubernetes-validations: [{rule: "self.kind == 'A' && self.metadata.name == 'a'"}]}
  values: [{apiVersion: v1, kind: A, metadata: {name: a}}, {apiVersion: v1, kind: B}, {metadata: {name: a}}]
# Schemas that are refused.
- schema: {type: integer, x-kubernetes-validations: [{rule: self == true}]}
- schema: {type: object, properties: {a: {type: integer}}, x-kubernetes-validations: [{rule: self.b > 0}, {rule: self.a}]}
- schema: {type: integer, x-kubernetes-validations: [{rule: "true", messageExpression: self}, {rule: "true", messageExpression: x}]}
- schema: {type: integer, x-kubernetes-validations: [{rule: " "}, {rule: "true", message: "a\nb"}, {rule: "true", reason: Other}, {rule: "true", fieldPath: .a}]}
- schema: {type: integer, x-kubernetes-validations: [{rule: "true", optionalOldSelf: true}]}
- schema: {type: array, maxItems: 3, items: {type: integer, x-kubernetes-validations: [{rule: self == oldSelf}]}}
- schema: {x-kubernetes-preserve-unknown-fields: true, x-kubernetes-validations: [{rule: "true"}]}
- schema: {type: object, oneOf: [{type: object, description: a, nullable: true, default: {}, properties: {a: {minimum: 1}}}]}
- schema: {type: object, anyOf: [{x-kubernetes-validations: [{rule: "true"}]}]}
- schema: {type: string, pattern: "("}
- schema: {type: array, uniqueItems: true}
- schema: {type: array, items: {}}
- schema: {type: text}
- schema: {type: object, properties: {a: {type: string}}, additionalProperties: false}
- schema: {type: array, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [a], items: {type: object, properties: {a: {type: string}}}}
- schema: {type: array, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [b], items: {type: object}}
- schema: {type: array, x-kubernetes-list-type: bag, items: {type: string}}
- schema: {type: array, x-kubernetes-list-type: set, items: {type: object}}
- schema: {type: string, x-kubernetes-map-type: atomic}
- schema: {type: string, x-kubernetes-preserve-unknown-fields: false}
- schema: {type: integer, minimum: 1, default: 0}
- schema: {type: integer, default: 0, x-kubernetes-validations: [{rule: self > 0}]}
- schema: {type: object, default: {a: 1}}
- schema: {type: object, $ref: a}
# The cost estimate. The factor in the message shows that it is Kubernetes' own number.
- schema: {type: array, items: {type: string}, x-kubernetes-validations: [{rule: "self.all(x, x.contains('a string'))"}]}
- schema: {type: array, maxItems: 25, items: {type: string, maxLength: 10}, x-kubernetes-validations: [{rule: "self.all(x, x.contains('a string'))"}]}
- schema: {type: array, maxItems: 40, items: {type: string}, x-kubernetes-validations: [{rule: "self.all(x, x.contains('a string'))"}]}
- schema: {type: array, items: {type: integer}, x-kubernetes-validations: [{rule: "self.all(x, x == 5)"}]}
- schema: {type: array, items: {type: integer}, x-kubernetes-validations: [{rule: "self.exists(x, x == 5 || x > 7)"}]}
- schema: {type: array, maxItems: 1300, items: {type: integer}, x-kubernetes-validations: [{rule: "self.all(a, self.exists_one(b, a == b) && a > 0) && self.all(a, a in self)"}]}
- schema: {type: array, maxItems: 700000, items: {type: integer}, x-kubernetes-validations: [{rule: "self.filter(a, a > 0).size() > 1"}]}
- schema: {type: array, maxItems: 800000, items: {type: integer}, x-kubernetes-validations: [{rule: "self.map(a, a + 1).size() > 1"}]}
- schema: {type: array, maxItems: 12, items: {type: string, x-kubernetes-validations: [{rule: "self.matches('^[a-z]+$') && self.lowerAscii() == self"}]}}
- schema: {type: array, items: {type: string, maxLength: 5, x-kubernetes-validations: [{rule: "self.startsWith('a') || self.endsWith('b') || self + 'a' < 'b'"}]}}
- schema:
    type: object
    additionalProperties:
      type: object
      required: [name]
      properties: {name: {type: string, maxLength: 100}, size: {type: integer}}
      x-kubernetes-validations: [{rule: "has(self.size) ? self.name.split('/').size() > self.size : self.name in ['a', 'b']"}]
- schema: {type: object, additionalProperties: {type: string}, x-kubernetes-validations: [{rule: "self.all(k, k.matches('^a+$') && k.size() < 9)"}]}
- schema: {type: object, maxProperties: 20, additionalProperties: {type: string}, x-kubernetes-validations: [{rule: "self.all(k, self[k].matches('^[a-z]+$'))"}]}
- schema: {type: array, items: {type: object, properties: {a: {type: string}}}, x-kubernetes-validations: [{rule: self == oldSelf}]}
- schema: {type: array, maxItems: 35, items: {type: string}, x-kubernetes-validations: [{rule: "true", messageExpression: "self.join(',')"}]}

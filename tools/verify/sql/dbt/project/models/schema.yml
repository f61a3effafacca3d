version: 2
sources:
  - name: public
    tables:
      - name: books
        identifier: Book
  - name: desk
    tables:
      - name: loans
models:
  - name: loans
    columns:
      - name: id
        data_tests: [unique, not_null]
      - name: book_id
        data_tests:
          - relationships:
              arguments: { to: "source('public', 'books')", field: id }

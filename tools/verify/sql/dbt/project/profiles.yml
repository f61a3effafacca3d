library:
  target: moldau
  outputs:
    moldau:
      type: postgres
      host: 127.0.0.1
      port: "{{ env_var('PGPORT') | as_number }}"
      user: dbt
      password: none
      dbname: postgres
      schema: reports
      threads: 4

with loans as (select * from {{ source('desk', 'loans') }})

select
  id,
  book_id,
  {% if var('with_dates', false) %} lent, {% endif %}
  extract(month from age(returned, lent)) as months
from loans
where id > {{ var('first', 0) }}

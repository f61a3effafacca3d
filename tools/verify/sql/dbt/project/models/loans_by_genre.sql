{{ config(materialized='table') }}

select b.genre, l.months, count(*) as loans
from {{ ref('loans') }} l
join {{ source('public', 'books') }} b on b.id = l.book_id
group by rollup (b.genre, l.months)

{{ config(materialized='incremental') }}

select b.id, topic
from {{ source('public', 'books') }} b, jsonb_array_elements_text(b.facts -> 'topics') topic
{% if is_incremental() %} where b.id > (select max(id) from {{ this }}) {% endif %}

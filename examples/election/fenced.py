"""Right: the resource checks the leader's fencing token in the same step as each write."""
from election import ENTRY, put_if, serve

serve(lambda token: put_if(token, ENTRY))

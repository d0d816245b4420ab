failoverd-leftover 1
kind 0
resource app
role web
epoch 2
boot %ddd%8b^%89\F@%ba%cb%98'/%03%b2%98
pid 14618
started 3029812
group /sys/fs/cgroup/unified/failoverd.app.13737.1b8e54b576fe
family 0
address 
prefix 0
interface 
words 0
length 0
stop 
timeout 30000000000
user 
directory 
digest 1815765216534994477
up 1
index 0
variables 0
bytes 0
variable 
type 
asks 0
extent 0
status 
patience 0
size 0
parameter 
vlan 0
station 
final 0
signal 
stopping 0
unprobed 0
identity 387194413
shared 0
needs db!
advised 0
optional 0
stopped 0
grace 0
by 
node 
failed 0
unproven 0
failure 
secrets 0
span 0
files 
nodes 
end

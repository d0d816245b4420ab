failoverd-leftover 1
kind 0
resource app
role web
epoch 2
boot ;%83%c32%09CDa%b6`%f5%ed%15%a5%a9%fc
pid 9585
started 5005047
group /sys/fs/cgroup/unified/failoverd.app.9313.2d8548a30b5e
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
password 
end

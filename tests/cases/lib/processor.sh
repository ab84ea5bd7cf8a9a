# processor TEXT QUERY: prints a fact of the machine that has this /proc/cpuinfo.
processor() {
    mkdir -p proc/self sys; cp /proc/{meminfo,stat,uptime} proc; touch proc/self/status; printf "$1" >proc/cpuinfo
    HOST_PROC=$PWD/proc HOST_SYS=$PWD/sys ccm facts "cpu.info.0.$2"
}

/* The class of every system call. A call that is missing here is refused. */
#include "../disk/disk.h"
#include "../network/network.h"

/* The thread stops, and the handler decides. */
#define EMULATE(name, handler) [SYS_##name] = {EMULATED, #name, handler}
/* The kernel runs it. */
#define PASS(name) [SYS_##name] = {PASSED, #name, nullptr}
/* The kernel runs it, unless the ids are emulated. */
#define OF_IDS(name, handler) [SYS_##name] = {PASSED, #name, handler}
/* It succeeds without effect. */
#define SKIP(name) [SYS_##name] = {SKIPPED, #name, nullptr}
/* It fails with ENOSYS, as on a kernel without it. */
#define LACK(name) [SYS_##name] = {ABSENT, #name, nullptr}
#define NEWER(name, number) [number] = {ABSENT, #name, nullptr}
/* It fails with EPERM, and the result names it. */
#define REFUSE(name) [SYS_##name] = {REFUSED, #name, nullptr}

/* clang-format off */
const SystemCall system_calls[MOST_CALLS] = {
    EMULATE(clock_gettime, on_clock_gettime),
    EMULATE(clock_getres, on_clock_getres),
    EMULATE(gettimeofday, on_gettimeofday),
    EMULATE(nanosleep, on_sleep), EMULATE(clock_nanosleep, on_sleep),
    EMULATE(sched_yield, on_yield),
    EMULATE(setitimer, on_itimer), EMULATE(getitimer, on_itimer),
    EMULATE(timerfd_create, on_timerfd_create),
    EMULATE(timerfd_settime, on_timerfd), EMULATE(timerfd_gettime, on_timerfd),
    EMULATE(timer_create, on_timer_create),
    EMULATE(timer_settime, on_timer), EMULATE(timer_gettime, on_timer),
    EMULATE(timer_delete, on_timer),
    EMULATE(futex, on_futex),
    EMULATE(epoll_pwait, on_epoll_wait), EMULATE(epoll_pwait2, on_epoll_wait),
    EMULATE(ppoll, on_poll),
    EMULATE(pselect6, on_select),
    EMULATE(read, on_read), EMULATE(readv, on_read), EMULATE(recvfrom, on_read),
    EMULATE(recvmsg, on_read),
    EMULATE(write, on_write), EMULATE(writev, on_write), EMULATE(sendto, on_write),
    EMULATE(sendmsg, on_write), EMULATE(sendfile, on_write),
    EMULATE(splice, on_splice),
    EMULATE(kill, on_kill), EMULATE(tkill, on_kill), EMULATE(tgkill, on_kill),
    EMULATE(rt_sigqueueinfo, on_kill), EMULATE(rt_tgsigqueueinfo, on_kill),
    EMULATE(rt_sigsuspend, on_signal_wait), EMULATE(rt_sigtimedwait, on_signal_wait),
    EMULATE(rt_sigaction, on_segv_action),
    EMULATE(signalfd4, on_signalfd),
    EMULATE(wait4, on_wait), EMULATE(waitid, on_wait),
    EMULATE(exit, on_exit_call), EMULATE(exit_group, on_exit_call),
    EMULATE(set_tid_address, on_set_tid_address),
    EMULATE(getrandom, on_getrandom),
    EMULATE(sched_getaffinity, on_getaffinity),
    EMULATE(getcpu, on_getcpu),
    EMULATE(getrusage, on_getrusage),
    EMULATE(times, on_times),
    EMULATE(sysinfo, on_sysinfo),
    EMULATE(uname, on_uname),
    EMULATE(openat, on_open), EMULATE(openat2, on_open),
    EMULATE(fstat, on_stat), EMULATE(newfstatat, on_stat),
    EMULATE(statx, on_statx),
    EMULATE(statfs, on_statfs), EMULATE(fstatfs, on_statfs),
    EMULATE(flock, on_lock), EMULATE(fcntl, on_lock),
    EMULATE(getdents64, on_getdents),
    EMULATE(socket, on_socket),
    EMULATE(bind, on_bind),
    EMULATE(listen, on_listen),
    EMULATE(connect, on_connect),
    EMULATE(accept, on_accept), EMULATE(accept4, on_accept),
    EMULATE(getsockname, on_socket_name), EMULATE(getpeername, on_socket_name),
    EMULATE(getsockopt, on_getsockopt),
    EMULATE(setsockopt, on_setsockopt),
    EMULATE(faccessat, on_access), EMULATE(faccessat2, on_access),
    EMULATE(pwrite64, on_change), EMULATE(pwritev, on_change), EMULATE(pwritev2, on_change),
    EMULATE(ftruncate, on_change), EMULATE(fallocate, on_change),
    EMULATE(copy_file_range, on_change), EMULATE(truncate, on_change), EMULATE(fchmod, on_change),
    EMULATE(fchmodat, on_change), EMULATE(fchown, on_change), EMULATE(fchownat, on_change),
    EMULATE(setxattr, on_change), EMULATE(lsetxattr, on_change), EMULATE(fsetxattr, on_change),
    EMULATE(removexattr, on_change), EMULATE(lremovexattr, on_change),
    EMULATE(fremovexattr, on_change), EMULATE(utimensat, on_change), EMULATE(mkdirat, on_change),
    EMULATE(mknodat, on_change), EMULATE(symlinkat, on_change), EMULATE(linkat, on_change),
    EMULATE(unlinkat, on_change), EMULATE(renameat, on_change), EMULATE(renameat2, on_change),
    EMULATE(fsync, on_sync), EMULATE(fdatasync, on_sync),
    EMULATE(sync, on_sync_all), EMULATE(syncfs, on_sync_all),
    EMULATE(pread64, on_file_read), EMULATE(preadv, on_file_read),
    EMULATE(close, on_close),
    EMULATE(mmap, on_shared_mmap),
    EMULATE(mremap, on_mremap),
    EMULATE(msync, on_msync),
    EMULATE(execve, on_execve),
    EMULATE(adjtimex, on_adjtimex), EMULATE(clock_adjtime, on_adjtimex),

    /* The process's own memory. */
    PASS(brk), PASS(mprotect), PASS(munmap), PASS(mincore), PASS(madvise),
    PASS(mlock), PASS(mlock2), PASS(munlock), PASS(mlockall), PASS(munlockall),
    PASS(remap_file_pages), PASS(membarrier), PASS(memfd_create), PASS(pkey_mprotect),
    PASS(pkey_alloc), PASS(pkey_free),

    /* Descriptors, and reads of files, which neither block nor show a time. */
    PASS(close_range), PASS(dup), PASS(dup3), PASS(pipe2), PASS(socketpair), PASS(shutdown),
    PASS(eventfd2), PASS(epoll_create1), PASS(epoll_ctl), PASS(inotify_init1),
    PASS(inotify_add_watch), PASS(inotify_rm_watch), PASS(lseek), PASS(readahead), PASS(fadvise64),
    PASS(getcwd), PASS(chdir), PASS(fchdir), PASS(chroot), PASS(umask), PASS(readlinkat),
    PASS(getxattr), PASS(lgetxattr), PASS(fgetxattr), PASS(listxattr), PASS(llistxattr),
    PASS(flistxattr), PASS(name_to_handle_at),

    /* ptrace reports new threads and programs. The kernel refuses new namespaces. */
    PASS(clone), PASS(execveat), PASS(unshare),

    /* The state of the trial's own processes, within a container's capabilities. */
    PASS(getpid), PASS(getppid), PASS(gettid), PASS(getpgid), PASS(setpgid), PASS(getsid),
    PASS(setsid),
    OF_IDS(getuid, on_get_id), OF_IDS(geteuid, on_get_id), OF_IDS(getresuid, on_get_ids),
    OF_IDS(getgid, on_get_id), OF_IDS(getegid, on_get_id), OF_IDS(getresgid, on_get_ids),
    OF_IDS(setuid, on_set_id), OF_IDS(setreuid, on_set_two_ids), OF_IDS(setfsuid, on_get_id),
    OF_IDS(setgid, on_set_id), OF_IDS(setregid, on_set_two_ids), OF_IDS(setfsgid, on_get_id),
    OF_IDS(setresuid, on_set_three_ids), OF_IDS(setresgid, on_set_three_ids),
    OF_IDS(getgroups, on_getgroups), OF_IDS(setgroups, on_setgroups),
    PASS(capget), PASS(capset), PASS(getrlimit), PASS(setrlimit), PASS(prlimit64),
    PASS(getpriority), PASS(setpriority), PASS(ioprio_get), PASS(ioprio_set), PASS(sched_getparam),
    PASS(sched_setparam), PASS(sched_getscheduler), PASS(sched_setscheduler), PASS(sched_getattr),
    PASS(sched_setattr), PASS(sched_get_priority_max), PASS(sched_get_priority_min),
    PASS(sched_rr_get_interval), PASS(prctl), PASS(personality), PASS(seccomp),
    PASS(get_robust_list), PASS(set_robust_list), PASS(process_vm_readv), PASS(process_vm_writev),
    PASS(rt_sigprocmask), PASS(rt_sigpending), PASS(rt_sigreturn), PASS(sigaltstack),
    PASS(restart_syscall), PASS(timer_getoverrun),

    /* Objects of the trial's IPC namespace. */
    PASS(shmget), PASS(shmat), PASS(shmdt), PASS(shmctl), PASS(semget), PASS(semctl), PASS(msgget),
    PASS(msgctl), PASS(mq_open), PASS(mq_unlink), PASS(mq_notify), PASS(mq_getsetattr),

    /* These work while they do not block. Otherwise the watchdog reports them by name. */
    PASS(ioctl), PASS(preadv2), PASS(sendmmsg), PASS(recvmmsg), PASS(tee), PASS(vmsplice),
    PASS(semop), PASS(semtimedop), PASS(msgsnd), PASS(msgrcv), PASS(mq_timedsend),
    PASS(mq_timedreceive),

    /* The first makes nothing durable, and the supervisor chooses the core. */
    SKIP(sync_file_range), SKIP(sched_setaffinity),

    /* These would bypass the scheduler, or show the host. Programs then use other calls. */
    LACK(rseq), LACK(clone3), LACK(io_setup), LACK(io_destroy), LACK(io_submit), LACK(io_cancel),
    LACK(io_getevents), LACK(io_pgetevents), LACK(io_uring_setup), LACK(io_uring_enter),
    LACK(io_uring_register), LACK(pidfd_open), LACK(pidfd_getfd), LACK(pidfd_send_signal),
    LACK(process_madvise), LACK(mbind), LACK(get_mempolicy), LACK(set_mempolicy),
    LACK(migrate_pages), LACK(move_pages),

    /* Obsolete, or never implemented by Linux. */
    LACK(nfsservctl), LACK(lookup_dcookie),

    /* These change or inspect the host. */
    REFUSE(settimeofday), REFUSE(clock_settime), REFUSE(sethostname), REFUSE(setdomainname),
    REFUSE(reboot), REFUSE(kexec_load), REFUSE(kexec_file_load), REFUSE(init_module),
    REFUSE(finit_module), REFUSE(delete_module), REFUSE(swapon), REFUSE(swapoff), REFUSE(acct),
    REFUSE(quotactl), REFUSE(syslog), REFUSE(vhangup), REFUSE(mount), REFUSE(umount2),
    REFUSE(pivot_root), REFUSE(open_tree), REFUSE(move_mount), REFUSE(fsopen), REFUSE(fsconfig),
    REFUSE(fsmount), REFUSE(fspick), REFUSE(setns), REFUSE(open_by_handle_at),
    REFUSE(fanotify_init), REFUSE(fanotify_mark), REFUSE(add_key), REFUSE(request_key),
    REFUSE(keyctl), REFUSE(bpf), REFUSE(perf_event_open), REFUSE(userfaultfd), REFUSE(ptrace),
    REFUSE(kcmp),

    /* Newer than Linux 5.11, which uname reports. Older headers lack their numbers. */
    NEWER(mount_setattr, 442), NEWER(quotactl_fd, 443), NEWER(landlock_create_ruleset, 444),
    NEWER(landlock_add_rule, 445), NEWER(landlock_restrict_self, 446), NEWER(memfd_secret, 447),
    NEWER(process_mrelease, 448), NEWER(futex_waitv, 449), NEWER(set_mempolicy_home_node, 450),
    NEWER(cachestat, 451), NEWER(fchmodat2, 452), NEWER(map_shadow_stack, 453),
    NEWER(futex_wake, 454), NEWER(futex_wait, 455), NEWER(futex_requeue, 456),
    NEWER(statmount, 457), NEWER(listmount, 458), NEWER(lsm_get_self_attr, 459),
    NEWER(lsm_set_self_attr, 460), NEWER(lsm_list_modules, 461), NEWER(mseal, 462),
    NEWER(setxattrat, 463), NEWER(getxattrat, 464), NEWER(listxattrat, 465),
    NEWER(removexattrat, 466), NEWER(open_tree_attr, 467), NEWER(file_getattr, 468),
    NEWER(file_setattr, 469), NEWER(listns, 470), NEWER(rseq_slice_yield, 471),

    OWN_CALLS
};

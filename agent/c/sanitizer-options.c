/* These programs do one job and end, so they leave their memory to the kernel. */
const char *__asan_default_options(void)
{
	return "detect_leaks=0";
}
